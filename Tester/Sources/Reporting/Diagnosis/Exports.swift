// A trace is made of the diagram's types, and reports are written in its markup.
@_exported public import EddyDiagram
