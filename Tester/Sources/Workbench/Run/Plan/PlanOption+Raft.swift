import EddyRaftLab

// The options of the Raft lab.

extension PlanOption {
  package static let ofRaft = [raft, electionTimeout, snapshotEntries, clientRetries, retryNode, noServices]

  private static let requirements = OptionFormat<[RaftRequirement]>.list(of: .choice)

  package static let raft = PlanOption(
    "raft", requirements, standard: nil, isAlwaysWritten: false,
    help: """
      Add requirements for a Raft node, separated by commas. 'off' also skips the invariants. See \
      docs/reference/raft-lab.md.
      """,
    reader: { (text, plan) throws(OptionError) in
      let words = try requirements.parse(text)
      guard words == [.off] || !words.contains(.off) else {
        throw OptionError("cannot combine off with a requirement")
      }
      guard words == [.off] || !plan.options.isSelfDriven else {
        throw OptionError("can only be off in a test without a Maelstrom workload")
      }
      plan.options.raft.requirements = words
    },
    writer: { requirements.print($0.options.raft.requirements) })

  package static let electionTimeout = PlanOption(
    "election-timeout", \.options.raft.electionTimeout,
    .optional(.wholeMilliseconds(RaftStep.electionTimeouts)),
    help: "The shortest election timeout of Raft nodes, in milliseconds. Sent in init as election_timeout_ms."
  ).limited(to: .clients)

  package static let snapshotEntries = PlanOption(
    "snapshot-entries", \.options.raft.snapshotEntries, .optional(.integer(1...1_000_000)),
    help:
      "Ask Raft nodes to take a snapshot after this many entries. Sent in init as snapshot_entries."
  ).limited(to: .clients)

  package static let clientRetries = PlanOption(
    switch: "client-retries", \.options.raft.retriesRequests,
    help: """
      Make clients retry after a timeout. The fields client and seq identify the request.
      """
  ).limited(to: .clients)

  package static let retryNode = PlanOption(
    "retry-node", \.options.retryNode, .choice, onlySimulated: true,
    help: "The node that gets a retry of --client-retries."
  ).limited(to: .clients)

  package static let noServices = PlanOption(
    switch: "no-services", \.options.raft.forbidsServices,
    help: "Fail if a node uses a Maelstrom service, such as lin-kv."
  ).limited(to: .clients)
}
