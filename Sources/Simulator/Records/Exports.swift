// Every module that reads records also writes text about them.
@_exported public import EddyBasics
