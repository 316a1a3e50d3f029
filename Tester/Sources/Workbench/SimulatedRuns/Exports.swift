// `SimulationPlan` and `TestRun` are part of this module's interface.
@_exported public import EddyRun
