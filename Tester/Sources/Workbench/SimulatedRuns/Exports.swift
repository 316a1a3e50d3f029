// `SimulationPlan`, `TestRun` and `Simulation` are part of this module's interface.
@_exported public import EddyRun
@_exported public import EddySimulation
