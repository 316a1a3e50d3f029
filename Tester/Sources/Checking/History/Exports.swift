// Every module that reads histories also writes text about them, and most quote the output of programs.
@_exported public import EddyProgramOutput
@_exported public import EddyRecords
@_exported public import EddyText
