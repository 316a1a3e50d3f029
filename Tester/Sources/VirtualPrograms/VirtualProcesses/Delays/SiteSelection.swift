import CEddyVirtualProcess
import EddyProcess
import EddyVirtualKernel
import EddyWire

/// Chooses the sites of a run's programs from its seed. All processes of one executable get the same sites.
final class SiteSelection {
  final class Executable {
    let name: String
    /// The upper bits of the IDs of its sites, whose lower 32 bits are their addresses. It is the same on every machine.
    let prefix: UInt64
    /// Whether a process needs its breakpoints from the start, to explore the function that will start the threads.
    let expectsThreads: Bool
    fileprivate var sample: [eddy_site]?

    fileprivate init(of process: VirtualProcess, size: Int) {
      let path: String = (try? FileSystem.targetOfLink("/proc/\(process.id)/exe")) ?? ""
      name = String(path.split(separator: "/").last ?? "")
      let hash: UInt64 = name.utf8.reduce(UInt64(size)) { $0 &* 31 &+ UInt64($1) }
      prefix = (1 + hash % 0xFFFF) << 32
      expectsThreads = eddy_sites_expect_threads(process.id)
    }
  }

  let seed: UInt64
  /// One in this many sites delays threads. Some races need several delays, and others need a thread that has none.
  private let rarity: Int
  /// The most sites of each `eddy_site_class`, before ``rarity`` applies.
  private let quotas: [Int32]
  /// Delays of the thread that starts the others let each of them finish before the next one begins.
  let sparesMainThread: Bool
  /// The kinds of sites that get long delays. They share one budget, so each seed leaves some out.
  let longKinds: [ThreadDelays.Kind]
  /// The chance of a long delay at the first visit of a site.
  let chance: Double
  /// By device, inode and time of the last change.
  private var executables: [[UInt64]: Executable] = [:]

  init(seed: UInt64) {
    var random = SeededGenerator(seed: seed, stream: .delaySites)
    self.seed = random.next()
    rarity = 2 << random.below(3)
    quotas = [1_024, random.chance(0.5) ? 256 : 0, random.chance(0.5) ? 512 : 64]
    sparesMainThread = random.chance(0.5)
    // Long delays of other kinds keep threads apart, which hides the races that need a short one.
    let share: Double = random.chance(0.4) ? 0 : 0.7
    longKinds = ThreadDelays.Kind.allCases.filter { random.chance($0 == .timeout ? 0.75 : share) }
    chance = [0.125, 0.25, 0.5][random.below(3)]
  }

  var includesLibraries: Bool { quotas[Int(EDDY_SITE_LIBRARY.rawValue)] > 0 }

  func selects(key: UInt64) -> Bool {
    var random = SeededGenerator(seed: key)
    return random.below(rarity) == 0
  }

  func executable(of process: VirtualProcess) -> Executable {
    let status: FileStatus = FileStatus("/proc/\(process.id)/exe", followsLink: true) ?? FileStatus()
    let key: [UInt64] = [status.device, status.inode, status.changed]
    let executable: Executable = executables[key] ?? Executable(of: process, size: status.size)
    executables[key] = executable
    return executable
  }

  /// The candidates in a process's executable: lines of Go, or functions to explore. Empty if it has no sites.
  func sample(of executable: Executable, in process: VirtualProcess) -> [eddy_site] {
    if let known = executable.sample { return known }
    let sample = [eddy_site](unsafeUninitializedCapacity: Int(quotas.reduce(0, +))) { buffer, count in
      count = Int(eddy_sites_sample(process.id, seed, quotas, buffer.baseAddress))
    }
    executable.sample = sample
    return sample
  }
}

extension eddy_site {
  var isGoLine: Bool { size == 0 }
}
