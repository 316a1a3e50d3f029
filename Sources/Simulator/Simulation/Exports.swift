// `DiskConditions` and `LogLine` are part of this module's interface.
@_exported public import EddyRecords
