// The options that choose how the threads of programs interleave.

extension PlanOption {
  static let ofThreads = [randomSchedule, threadPriorities, switchAtLocks]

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
