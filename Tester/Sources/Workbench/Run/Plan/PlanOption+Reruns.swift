import EddyCheckers
import EddyHistory

// The options that make a fault milder, as the reruns of an explanation do.

extension PlanOption {
  package static let keepWrites = PlanOption(
    "keep-writes", keptWrites, standard: nil, isAlwaysWritten: false,
    help: """
      Let unsynced writes survive power losses. Takes all, a node, or a file as in db:/data/log. db@2 starts at \
      the second power loss of db, and db#57 keeps the first 57 changes of its disk. Can be repeated.
      """,
    reader: { (text, plan) throws(OptionError) in
      plan.giveDisks()
      plan.conditions.disks?.keptWrites = try keptWrites.parse(text)
    },
    writer: { keptWrites.print($0.conditions.disks?.keptWrites ?? []) })

  package static let keepContainers = PlanOption(
    switch: "keep-containers", \.options.keepsContainers,
    help: "Restart services in their old containers. Applies to recreate, wipe and upgrades."
  ).limited(to: .composeTests)

  private static let keptWrites = OptionFormat<[KeptWrites]>(
    valueName: "node:file", notation: .statements,
    parse: { (text) throws(OptionError) in
      let parts: [Substring] = text.split(separator: ";", omittingEmptySubsequences: false)
      let entries: [KeptWrites] = parts.compactMap { KeptWrites($0.trimmingSpaces) }
      guard entries.count == parts.count else {
        throw OptionError("must be all, or have a form such as db, db:/data/log, db@2:/data/log or db#57")
      }
      return entries
    },
    print: { $0.isEmpty ? nil : $0.map(\.text).joined(separator: "; ") })
}
