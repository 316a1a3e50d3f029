// A node for the workloads echo and broadcast: one thread, which waits for input or for the time to send again.
//
// A value is sent to each neighbour again and again until the neighbour acknowledges it. The neighbours are those of the
// topology; before it comes, all other nodes.
//
// With a directory as its argument the node syncs each value to a file there before it acknowledges it, and reads the
// file when it starts. It ends if the disk fails. Without a directory a killed node forgets.
import Foundation

typealias Object = [String: Any]

/// The time of the next gossip. Not by the wall clock, which may be set back.
func nextGossip() -> ContinuousClock.Instant { .now + .milliseconds(Int.random(in: 200..<300)) }

/// The file of the values, whose writes are synced, and the values that it has.
func openJournal() throws -> (FileHandle, Set<Int>) {
  guard let directory = CommandLine.arguments.dropFirst().first else { return (.nullDevice, []) }
  let descriptor = open(directory + "/values", O_RDWR | O_CREAT | O_SYNC, 0o644)
  // The sync of the directory is for the file's name.
  if descriptor < 0 || fsync(open(directory, O_RDONLY)) != 0 { fail(String(cString: strerror(errno))) }
  let file = FileHandle(fileDescriptor: descriptor)
  let text = try file.readToEnd() ?? Data()
  // After a failed sync, what is read may not be on the disk: write it again.
  try file.seek(toOffset: 0)
  remember(text, in: file)
  // A loss of power may have torn a line.
  let whole = text.split(separator: UInt8(ascii: "\n")).filter { !$0.contains(0) }
  return (file, Set(whole.flatMap { (try? JSONDecoder().decode([Int].self, from: $0)) ?? [] }))
}

func remember(_ line: Data, in file: FileHandle) {
  do { try file.write(contentsOf: line + [UInt8(ascii: "\n")]) } catch { fail("\(error)") }
}

func fail(_ reason: String) -> Never {
  FileHandle.standardError.write(Data("journal: \(reason)\n".utf8))
  exit(1)
}

var name = ""
var (journal, values) = try openJournal()
/// For each neighbour, the values that it is not known to have.
var unacknowledged: [String: Set<Int>] = [:]

func send(_ destination: String, _ body: Object) throws {
  let message: Object = ["src": name, "dest": destination, "body": body]
  let line = try JSONSerialization.data(withJSONObject: message, options: .sortedKeys)
  FileHandle.standardOutput.write(line + [UInt8(ascii: "\n")])
}

/// Takes values; those that are new here go on to all neighbours but the one that they come from.
func learn(_ learned: [Int], from source: String) {
  let new = Set(learned).subtracting(values)
  if !new.isEmpty { remember(Data("\(new.sorted())".utf8), in: journal) }
  values.formUnion(new)
  for neighbour in unacknowledged.keys where neighbour != source { unacknowledged[neighbour]?.formUnion(new) }
  unacknowledged[source]?.subtract(learned)
}

func handle(_ line: Data) throws {
  guard let message = try JSONSerialization.jsonObject(with: line) as? Object,
    let source = message["src"] as? String, let body = message["body"] as? Object
  else { return }
  var reply: Object = [:]
  switch body["type"] as? String {
  case "init":
    name = body["node_id"] as? String ?? ""
    for other in body["node_ids"] as? [String] ?? [] where other != name { unacknowledged[other] = values }
  case "echo": reply["echo"] = body["echo"]
  case "topology":
    let topology = body["topology"] as? [String: [String]] ?? [:]
    unacknowledged = Dictionary(uniqueKeysWithValues: (topology[name] ?? []).map { ($0, values) })
  case "broadcast": learn([body["message"] as? Int].compactMap { $0 }, from: source)
  case "read": reply["messages"] = values.sorted()
  case "gossip":
    let messages = body["messages"] as? [Int] ?? []
    learn(messages, from: source)
    return try send(source, ["type": "gossip_ok", "messages": messages])
  case "gossip_ok":
    unacknowledged[source]?.subtract(body["messages"] as? [Int] ?? [])
    return
  default: return
  }
  reply["type"] = "\(body["type"] ?? "")_ok"
  reply["in_reply_to"] = body["msg_id"]
  try send(source, reply)
}

var input = Data()
var next = nextGossip()
while true {
  var events = pollfd(fd: 0, events: Int16(POLLIN), revents: 0)
  let milliseconds = max(0, (next - .now) / .milliseconds(1))
  if poll(&events, 1, Int32(milliseconds.rounded(.up))) > 0 {
    let read = FileHandle.standardInput.availableData
    if read.isEmpty { exit(0) }
    input += read
    while let end = input.firstIndex(of: UInt8(ascii: "\n")) {
      try handle(input[..<end])
      input = Data(input[(end + 1)...])
    }
  }
  if next <= .now {
    next = nextGossip()
    for (neighbour, values) in unacknowledged.sorted(by: { $0.key < $1.key }) where !values.isEmpty {
      try send(neighbour, ["type": "gossip", "messages": values.sorted()])
    }
  }
}
