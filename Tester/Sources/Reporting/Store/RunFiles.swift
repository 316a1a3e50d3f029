public import EddyCheckers
package import EddyHistory
import EddyNetwork
import EddyRaftLab
package import EddyReport
public import EddyRun
import EddyTiming
package import EddyWire

/// Writes the files of a run that is over.
///
/// An error in one file, such as a full disk, does not prevent the others from being written: the first error is
/// kept as ``problem``.
package struct RunFiles {
  /// Where the messages and logs of a run are when it is over.
  package enum Records {
    /// Messages are in the run's journal, logs in files of the directory: a run of real processes.
    case inJournal
    /// Messages were streamed to this file during the run, logs are in files of the directory.
    case streamed(MessageWriter)
    /// Messages are in the run's journal, logs and states here: a simulated run.
    case inMemory(log: [LogLine], states: RecordedStates)
  }

  private let run: TestRun
  private let directory: RunDirectory
  private let command: String
  package var facts: JSONObject
  /// The field `replay` of `results.json`.
  package var replay: String?
  /// The result of ``recording(ifInMemory:)``, which takes long to make.
  private var simulated: Recording?
  /// The first error; nil if there was none.
  package private(set) var problem: StoreError?
  /// Why streamed messages cannot be read back, so that they are in no picture; nil if they can.
  package private(set) var unreadableMessages: StoredRunError?

  /// - Parameters:
  ///   - run: A run that is over.
  ///   - directory: Where the files go.
  ///   - command: The command that repeats the run, for the page.
  ///   - facts: Members of `options.json` beside the options.
  package init(of run: TestRun, in directory: RunDirectory, command: String = "", facts: JSONObject = [:]) {
    self.run = run
    self.directory = directory
    self.command = command
    self.facts = facts
  }

  /// The recording of a simulated run, without writing anything; nil for other runs.
  package mutating func recording(ifInMemory records: Records) -> Recording? {
    guard case .inMemory(let log, let states) = records else { return nil }
    return simulatedRecording(log, states)
  }

  private mutating func simulatedRecording(_ log: [LogLine], _ states: RecordedStates) -> Recording {
    var recording: Recording = simulated ?? Recording(run, log: log, states: states)
    recording.project = facts["project"]?.text
    simulated = recording
    return recording
  }

  /// Writes options, history, messages and the logs that are in memory. Returns the recording of them.
  ///
  /// - Parameters:
  ///   - records: The messages of the run, or the file that has them already.
  ///   - history: The file to which the history was written during the run; nil if it was not.
  package mutating func writeRun(_ records: Records, history: HistoryWriter? = nil) -> Recording {
    writeOptions(records)
    if let history {
      history.append(newEntriesOf: run.history)
      history.close()
      problem = problem ?? history.problem
    } else {
      write { [run] (directory) throws(StoreError) in try directory.write(run.history) }
    }
    write { [run] (directory) throws(StoreError) in
      try directory.write(run.testRecord.since(run.origin), of: run.options.nodes)
    }
    let recording: Recording
    switch records {
    case .inMemory(let log, let states):
      let names = run.options.nodes
      for (name, lines) in zip(names, log.byNode(of: names.count)) {
        write { (directory) throws(StoreError) in try directory.write(log: lines, of: name) }
      }
      recording = simulatedRecording(log, states)
      write { (directory) throws(StoreError) in try directory.write(timedLog: recording.marks, of: names) }
      if !recording.states.isEmpty {
        write { (directory) throws(StoreError) in try directory.write(recording.states) }
      }
      write { (directory) throws(StoreError) in try directory.write(recording.disks) }
    case .inJournal:
      recording = Recording(
        run, messages: Array(run.network.journal.records(since: run.origin)), logs: logs)
    case .streamed(let file):
      recording = Recording(run, messages: complete(file), logs: logs)
      // The secrets of a connection can be masked only when all of its segments are known.
      guard run.network.transmissionCount > 0, unreadableMessages == nil else { return recording }
    }
    write { (directory) throws(StoreError) in try directory.write(recording.messages) }
    return recording
  }

  private mutating func writeOptions(_ records: Records) {
    // The start of operations on the nodes' clock is known only now.
    var facts = facts
    facts["origin"] = .integer(run.origin.nanoseconds)
    facts["aborted"] = run.abortTime.map { .integer($0.nanoseconds) }
    facts[AbortCause.option] = run.abortCause?.json
    let messageOmission = run.network.journal.omission(
      nodes: run.options.nodes, operations: run.progress.invoked)
    let notes = [messageOmission].compactMap { $0 } + records.stateOmissions(since: run.origin)
    facts["notes"] = notes.isEmpty ? nil : .array(notes.map { .string($0) })
    facts[RecordFile.lengthOption] =
      run.testRecord.isEmpty ? nil : .integer(RecordFile.length(of: run.testRecord))
    facts[HistoryLength.option] = .integer(run.history.count)
    facts["evidence"] = .object(run.recordedEvidence.json)
    let numbers = run.faultNumbers.map { $0.map(JSONValue.integer) ?? .null }
    facts["fault-numbers"] = numbers.isEmpty ? nil : .array(numbers)
    let trace = run.raftTrace
    if !trace.isEmpty { facts[RaftFile.headerOption] = trace.header }
    write { [run] (directory) throws(StoreError) in try directory.write(run.options, with: facts) }
    write { (directory) throws(StoreError) in try directory.write(trace) }
  }

  /// Writes the results, and the page with its pictures.
  ///
  /// - Parameters:
  ///   - results: The results of the run.
  ///   - recording: The recording that the pictures show.
  ///   - notes: Sentences that the page shows before the verdict.
  ///   - edn: Whether to write Jepsen's files too.
  package mutating func write(
    _ results: Results, of recording: Recording, notes: [String] = [], edn: Bool = false
  ) {
    var results: Results = results
    results.replay = replay
    write { (directory) throws(StoreError) in try directory.write(results) }
    if edn { write { [run] (directory) throws(StoreError) in try directory.writeEDN(run.history, results) } }
    write(
      Report(recording, results: results, notes: notes, options: run.options.json, command: command))
  }

  /// Writes why the run could not be carried out and the lines on its cause, instead of results, and the page.
  package mutating func write(failure: String, cause: String?, of recording: Recording) {
    let reason: String = [failure, cause].compactMap(\.self).joined(separator: "\n")
    write { [replay] (directory) throws(StoreError) in
      try directory.write(withoutResultsBecause: reason, cause: cause, replay: replay)
    }
    write(
      Report(recording, results: nil, failure: reason, options: run.options.json, command: command))
  }

  private mutating func write(_ report: Report) {
    write { (directory) throws(StoreError) in try directory.write(report) }
  }

  /// Writes the records that have not been streamed yet, and reads all of them back.
  private mutating func complete(_ file: MessageWriter) -> [MessageRecord] {
    file.append(run.network.journal.records(since: run.origin))
    file.close()
    problem = problem ?? file.problem
    do {
      return try directory.readMessages() ?? []
    } catch {
      unreadableMessages = error
      return []
    }
  }

  private var logs: [[String]] { run.options.nodes.map { directory.log(of: $0) } }

  private mutating func write(_ body: (RunDirectory) throws(StoreError) -> Void) {
    do throws(StoreError) {
      try body(directory)
    } catch {
      problem = problem ?? error
    }
  }
}

extension RunFiles.Records {
  /// Sentences on the states that are not recorded.
  fileprivate func stateOmissions(since origin: Instant) -> [String] {
    if case .inMemory(_, let states) = self { states.omissions(since: origin) } else { [] }
  }
}

extension RunDirectory {
  /// Checks a run of real processes that is over, and writes all its files. Returns the results.
  ///
  /// Throws the first error in writing a file, after it has written the others.
  ///
  /// - Parameters:
  ///   - run: A run that is over.
  ///   - checker: The workload's own checker.
  ///   - command: The command that repeats the run, for the page; by default the one that started this process.
  public func conclude(
    _ run: TestRun, checker: any Checker, command: String = ""
  ) throws(StoreError) -> Results {
    let own = CommandLine.arguments.map(\.shellQuoted).joined(separator: " ")
    var files = RunFiles(of: run, in: self, command: command.isEmpty ? own : command)
    let recording = files.writeRun(.inJournal)
    let results = Results(of: run, checker: checker).explained(by: recording)
    files.write(results, of: recording)
    if let problem = files.problem { throw problem }
    return results
  }
}
