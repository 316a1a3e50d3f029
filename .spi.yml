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
        - EddyWorkbench
        - EddyRun
        - EddyCheckers
        - EddyHistory
        - EddyNetwork
        - EddyProcessCluster
        - EddyDiagnosis
        - EddyReport
        - EddyStore
