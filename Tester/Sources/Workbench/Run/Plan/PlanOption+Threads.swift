import EddyHistory

// The options that choose how the threads of programs interleave.

extension PlanOption {
  static let ofThreads = [
    randomSchedule, threadPriorities, switchAtLocks, delayThreads, delaySites, maxDelay, delayLength,
  ]

  package static let randomSchedule = selecting(
    .random, "random-schedule",
    help: "Schedule threads at random, to find race conditions. By default, threads take turns.")

  package static let threadPriorities = selecting(
    .priorities, "thread-priorities",
    help: """
      Schedule threads by random priorities. This finds more kinds of race conditions than \
      --random-schedule.
      """)

  package static let switchAtLocks = PlanOption(
    switch: "switch-at-locks", \.conditions.switchesAtLocks,
    help: """
      Also switch threads before they take a free lock. Applies to the locks of a dynamically linked C \
      library.
      """
  ).limited(to: .threads)

  package static let delayThreads = PlanOption(
    switch: "delay-threads", \.conditions.delaysThreads,
    help: """
      Delay threads at places that the seed chooses: in Python, Go and compiled code, at system calls, at their start, \
      and when they wake up.
      """
  ).limited(to: .threads)

  package static let delaySites = PlanOption(
    "delay-sites", \.conditions.delaySites, .optional(siteList), onlySimulated: true,
    help: """
      Keep only these delays of --delay-threads. Takes the sites in an explanation, or none, which also takes delays \
      out of --swarm.
      """
  ).limited(to: .threads)

  package static let maxDelay = PlanOption(
    "max-delay", \.conditions.longestDelay, .optional(delayLimit), onlySimulated: true,
    help: "Delay a thread for at most this many milliseconds at a time. The default is 128."
  ).limited(to: .threads)

  package static let delayLength = PlanOption(
    "delay-length", \.conditions.delayLength, .optional(delayLimit), onlySimulated: true,
    help: "Give each delay at the sites of --delay-sites this many milliseconds, instead of a random length."
  ).limited(to: .threads)

  private static let delayLimit = OptionFormat<Double>(
    valueName: "ms", notation: .number,
    parse: { (text) throws(OptionError) in
      let limit: Double = try OptionFormat<Double>.latency.parse(text)
      guard limit >= 0.001 else {
        throw OptionError("must be at least 0.001. --delay-sites none turns delays off")
      }
      return limit
    },
    print: { $0.shortest })

  private static let siteList = OptionFormat<Set<UInt64>>(
    valueName: "sites",
    parse: { (text) throws(OptionError) in
      if text == "none" { return [] }
      let parts: [String] = text.lowercased().split(separator: ",", omittingEmptySubsequences: false).map(
        \.trimmingSpaces)
      let numbers: [UInt64] = parts.compactMap {
        $0.hasPrefix("0x") ? UInt64($0.dropFirst(2), radix: 16) : nil
      }
      guard numbers.count == parts.count else {
        throw OptionError("must be none, or sites such as 0x3f000011a9,0x3f000011c0")
      }
      return Set(numbers)
    },
    print: { $0.isEmpty ? "none" : $0.sorted().map { "0x" + String($0, radix: 16) }.joined(separator: ",") })

  private static func selecting(_ order: ThreadOrder, _ name: String, help: String) -> PlanOption {
    PlanOption(
      name, presence, standard: nil, isAlwaysWritten: false, isSwitch: true, help: help,
      reader: { (text, plan) throws(OptionError) in
        if try presence.parse(text) { plan.conditions.threadOrder = order }
      },
      writer: { presence.print($0.conditions.threadOrder == order) }
    ).limited(to: .threads)
  }
}
