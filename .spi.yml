version: 1
builder:
  configs:
    - documentation_targets:
        - Eddy
        - EddyNode
        - EddyTiming
        - EddyDaemon
        - EddyWorkloads
        - EddySimulation
        - EddySimulationTesting
        - EddyNetwork
        - EddyRecords
