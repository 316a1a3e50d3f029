import EddyNetwork
import EddyRun
import EddySimulatedRuns
import EddyText
import EddyTiming

/// The line of the project that has sent a call.
struct Sender: Equatable {
  enum Origin: Equatable {
    case project
    /// A test that names the command, with nothing but a client between it and the connection.
    case test
    /// A test, through code that may be under test.
    case testOrPackage
  }

  /// Such as `add (cart.py:17)`.
  let line: String
  let origin: Origin

  /// Nil if the stack has no line of the project.
  ///
  /// - Parameters:
  ///   - stack: From the inside out.
  ///   - verb: The command that was sent, such as `LPUSH`; nil if the protocol is unknown.
  init?(_ stack: [SourceFrame], verb: String?, files: some SourceFiles) {
    let packages: [String?] = stack.map { files.package(of: $0.file) }
    guard let index = packages.firstIndex(of: nil) else { return nil }
    /// Whether a file has one of some words, in any case. Nil if that is not known.
    func has(_ words: [String], in frame: Int) -> Bool? {
      files.text(of: stack[frame].file).map { words.contains(where: $0.lowercased().contains) }
    }
    func names(in frame: Int, after starts: [String]) -> Bool? {
      verb.flatMap { verb in has(starts.map { $0 + verb.lowercased() }, in: frame) }
    }
    // A client in the project's own directory gets the command from its caller.
    let quotes: [String] = ["\"", "'"]
    if index == 0, packages.dropFirst().first == .some(nil), !files.isTest(stack[0].file),
      names(in: 0, after: quotes) == false, names(in: 1, after: quotes) == true
    {
      line = stack[1].text
      // Only code that handles an error can try again.
      let handlers: [String] = ["except ", "except:", "suppress(", "continue"]
      let isClients: Bool = has(handlers, in: 0) == true && has(handlers, in: 1) == false
      origin = isClients || !files.isTest(stack[1].file) ? .project : .testOrPackage
      return
    }
    line = stack[index].text
    let isDirect: Bool =
      index == 0 || Set(packages[..<index]).count == 1 && names(in: index, after: quotes + ["."]) == true
    origin = !files.isTest(stack[index].file) ? .project : isDirect ? .test : .testOrPackage
  }
}

extension SuiteFault {
  /// Nil unless the fault hits a call.
  ///
  /// - Parameter outcome: The run with the fault.
  func senderQuery(in outcome: SimulationOutcome) -> SuiteScene.SenderQuery? {
    guard let write, let id = write.twins?.request,
      let node = outcome.plan.options.nodes.firstIndex(of: write.caller),
      let request = outcome.run.network.journal.records(since: .zero).first(where: { $0.id == id })
    else { return nil }
    return SuiteScene.SenderQuery(message: id, segment: Array(request.line), node: node)
  }

  /// The control that answers that query. The finding of a service needs one with only the hold anyway.
  var senderScene: SuiteScene {
    makeScene(peer == nil ? .hold(message: message) : .findSender).withoutRecovery
  }
}

/// What is known of the files that a service's stack names.
protocol SourceFiles {
  /// The name of the installed package that a file belongs to; nil for a file of the project.
  func package(of file: String) -> String?
  func isTest(_ file: String) -> Bool
  /// Nil if the file cannot be read.
  func text(of file: String) -> String?
}
