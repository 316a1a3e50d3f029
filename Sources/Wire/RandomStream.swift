/// The parts of a test that draw from one seed, each with a generator of its own. A new choice in one part then leaves the
/// others as they are.
///
/// A new stream takes any unused number. Changing a number changes the run of every seed.
package enum RandomStream: UInt64, Sendable {
  // The plan of a seed
  case failoverOrder = 0xFA11_07E2
  case failoverStart = 0x105_7A27
  case hardships = 0x4A2D_5419
  case lastingFaults = 0x1A57_1116
  case longValues = 0x1096_119E
  case powerLoss = 0xB1AC_0075
  case recreation = 0x2EC2_EA7E
  case restarts = 0x5_7095
  case scenario = 0x3A_7E57
  case stalls = 0x5_7A11
  case suiteFault = 0x5_0175
  case threadOrder = 0x74_8EAD
  case timing = 0x71_3146
  case uptimes = 0x9_713E
  case warmUp = 0x3A_2309

  // Load and faults in a run
  case callFaults = 0xCA11_FA17
  case commands = 0xC03_3A2D
  case diskErrors = 0xD15C_E220
  case idlePeriods = 0x1D1E
  case powerLossSeries = 0x903E_1205
  case rollout = 0xB6_BADE
  case wipeVictims = 0x7_19E5

  // Hosts and programs
  case bootID = 0xB007
  case delaySites = 0x5_17E5
  case disk = 0xD15C
  case maelstromServices = 0x5E4_1CE5
  case nameServer = 0xD25
  case nodes = 0x5EE_D0F9_0DE5
  case powerSupply = 0xB00_771E
  case tcpFaults = 0x7C9
  case threadDelays = 0xDE1A
  case wallClock = 0xC10C

  // Sweeps
  case guidance = 0x601D_A2CE

  package func seed(from seed: UInt64) -> UInt64 { seed ^ rawValue }
}

extension SeededGenerator {
  package init(seed: UInt64, stream: RandomStream) { self.init(seed: stream.seed(from: seed)) }
}
