/// The modules for tests of a node: `import EddySimulationTesting` is enough.
@_exported public import EddyNetwork
@_exported public import EddyNode
@_exported public import EddySimulation
@_exported public import EddyTiming
