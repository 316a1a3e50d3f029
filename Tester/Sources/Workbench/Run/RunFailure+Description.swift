import EddyHistory
import EddyNetwork
import EddyWire

// The failure in words, with advice on the node's program.

extension RunFailure: CustomStringConvertible {
  public var description: String { [causeInWords, traffic].compactMap { $0 }.joined(separator: "\n") }

  /// Such as `node n0` or `service db`.
  private var subject: String { isService ? "service \(node)" : "node \(node)" }

  private var causeInWords: String {
    switch cause {
    case .crashed(let status): NodeFailure.crashed(status: status).explanation(of: subject)
    case .ended:
      """
      \(subject) exited with code 0 before the run was over. A node must keep running until its standard \
      input is closed or it is killed.
      """
    case .closed(let stream):
      "\(subject) closed its \(stream). It is still running, but can no longer exchange messages."
    case .notStarted(let reason): "\(subject) could not be started: \(reason)"
    case .malformedLine(let line, _, _) where line.isEmpty:
      """
      node \(node) printed an empty line on standard output, which is not a message.
      \(Self.adviceOnOutput)
      """
    case .malformedLine(let line, let offset, let reason):
      """
      node \(node) printed a line on standard output that is not a message: \(reason), at byte \(offset).
        \(Self.excerpt(line, marking: offset))
      \(Self.isAlmostMessage(line) ? Self.adviceOnMessages : Self.adviceOnOutput)
      """
    case .additionalKey(let key, let line, let offset):
      """
      node \(node) sent a message with the unexpected top-level field "\(key)", at byte \(offset).
        \(Self.excerpt(line, marking: offset))
      A message has the fields src, dest and body, and optionally an integer id. Put other fields in the body.
      """
    case .overlongLine(let length, let limit):
      "\(subject) printed a line of \(length) bytes. The limit is \(limit) bytes."
    case .unknownDestination(let name, let line):
      """
      node \(node) sent a message to "\(name)", which is not a node, client or Maelstrom service of this run.
        \(Self.excerpt(line).text)
      """
    case .unknownSource(let name, let line):
      """
      node \(node) sent a message from "\(name)", which is not a node, client or Maelstrom service of this run.
        \(Self.excerpt(line).text)
      """
    case .endlessExchange(let count):
      """
      \(subject) sent the last of \(count) messages while no time passed. Check whether nodes reply to \
      each other's replies, or retry immediately after an error.
      """
    case .messageStorm(let sentence):
      """
      Eddy stopped the run in a message storm.
      \(sentence)
      Check whether a node passes on a message that it has seen before.
      """
    case .endlessTimers(let count): NodeFailure.endlessTimers(count: count).explanation(of: subject)
    case .processes(let count):
      """
      \(subject) is running more than \(count) processes at once. Check whether it starts processes in an \
      endless loop.
      """
    case .memory(let bytes, let limit):
      """
      \(subject) uses \(bytes >> 20) MiB of memory. The limit is \(limit >> 20) MiB. Check for a memory \
      leak, or lower its heap and cache sizes.\(isService ? " To allow more, set a higher mem_limit." : "")
      """
    case .unreadInput(let bytes): NodeFailure.unreadInput(bytes: bytes).explanation(of: subject)
    case .messagesInFlight(let load, let limit):
      """
      \(subject) sent the last of \(load.messages.grouped) messages (\(load.bytes >> 20) MiB) that are in \
      flight at once. The limit is \(limit.messages.grouped) messages or \(limit.bytes >> 20) MiB. Check \
      whether each received message causes more than one new message.
      """
    case .log(let bytes, let limit):
      """
      \(subject) has logged \(bytes >> 20) MiB to standard error, and has the largest log. All logs \
      together exceed the limit of \(limit >> 20) MiB per run. Check whether it logs every message, or \
      logs in an endless loop.
      """
    case .noAnswer("init"):
      """
      node \(node) did not answer "init" in time. Check that it reads standard input line by line and \
      flushes each line that it prints.
      """
    case .noAnswer(let request):
      """
      node \(node) answered "init", but did not answer "\(request)" in time. Check that it handles \
      messages of this type.
      """
    case .setupFailed(let expected, let got):
      "node \(node) should have answered with \(expected), but answered \(got)"
    }
  }

  private static let adviceOnOutput =
    """
    Standard output is only for messages, one JSON object per line. Print debugging output to standard \
    error.
    """
  private static let adviceOnMessages =
    """
    A message is one JSON object on one line, with the fields src, dest and body. The body needs a type, \
    and its msg_id and in_reply_to must be integers.
    """

  /// Whether a line is a message but for a detail, and no debugging output.
  private static func isAlmostMessage(_ line: [UInt8]) -> Bool {
    line.withUnsafeBytes { (try? Message(tolerating: $0)) != nil }
  }
}

// MARK: - Excerpts

extension RunFailure {
  /// The part of the line around `offset`, and below it a caret under that byte.
  private static func excerpt(_ line: [UInt8], marking offset: Int) -> String {
    let (text, column) = excerpt(line, around: offset)
    return text + "\n  " + String(repeating: " ", count: column) + "^"
  }

  /// The part of the line around `offset`, with unprintable bytes escaped, and the column of that byte.
  private static func excerpt(_ line: [UInt8], around offset: Int = 0) -> (text: String, column: Int) {
    let start = max(0, offset - 60)
    var (text, column) = (start > 0 ? "…" : "", 0)
    for (index, byte) in line.enumerated().dropFirst(start).prefix(120) {
      if index == offset { column = text.count }
      text +=
        (0x20..<0x7F).contains(byte)
        ? String(UnicodeScalar(byte)) : "\\x" + (byte < 16 ? "0" : "") + String(byte, radix: 16)
    }
    if offset >= line.count { column = text.count }
    if line.count > start + 120 { text += "…" }
    return (text, column)
  }
}
