import EddyCheckers
import EddyHistory
import EddyTraffic

/// Repeats the resets with FIN, and in the middle of a reply. Clients handle those on other code paths.
struct OtherEndings {
  let faults: [SuiteFault]

  /// - Parameter earlier: The other faults, the most promising first.
  init(of earlier: [SuiteFault]) {
    var counts: [String: Int] = [:]
    var ranked: [(fault: SuiteFault, rank: (Int, Int, Int))] = []
    for reset in earlier where reset.cut == .reset {
      for cut in [ConnectionCut.close, .closeInside, .resetInside] {
        guard let fault = reset.ending(by: cut) else { continue }
        let prospect: Int = Self.prospect(of: fault)
        // The bug is usually in a client that all calls of a link share, so each ending is tried once on each link first.
        let round: Int = counts.next(
          "\(fault.link) \(fault.name.kind) \(fault.write?.effect == .change) \(prospect)")
        ranked.append(
          (
            fault,
            (fault.isRepetition ? 2 : fault.isUnlikely ? 1 : 0, round * (prospect < 2 ? 1 : 4), prospect)
          ))
      }
    }
    faults = ranked.sorted { $0.rank < $1.rank }.map(\.fault)
  }

  /// 0 can find an unsafe retry, 1 a truncated value, and 2 a swallowed error.
  private static func prospect(of fault: SuiteFault) -> Int {
    if fault.isUnlikely { return 4 }
    return switch (fault.cut, fault.write?.effect) {
    case (.close?, .change?): fault.isRequest ? 2 : 0
    case (.closeInside?, .read?): 1
    default: 3
    }
  }
}
