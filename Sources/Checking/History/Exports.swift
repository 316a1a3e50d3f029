// Every module that reads histories also writes text about them.
@_exported public import EddyText
