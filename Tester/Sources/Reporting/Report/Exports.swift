// `Recording` and `Results.explained(by:)` belong to this module's public interface.
@_exported public import EddyDiagnosis
