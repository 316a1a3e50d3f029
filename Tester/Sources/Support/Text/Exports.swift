@_exported public import EddyBasics
