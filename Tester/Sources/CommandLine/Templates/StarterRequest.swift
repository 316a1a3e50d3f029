/// A request for which a starter node has a handler to fill in.
struct StarterRequest {
  let type: String
  /// The fields of a request and of its reply.
  let example: String

  private init(_ type: String, _ fields: String = "", reply: String = "") {
    self.type = type
    example = "Request: {\(fields)}  Reply: {\(reply)}"
  }

  /// The requests of a workload other than echo; nil if it has no starter.
  static func all(of workload: String) -> [Self]? {
    let offsets = #""offsets": {"a": 0}"#
    switch workload {
    case "unique-ids":
      return [Self("generate", reply: #""id": "any unique value""#)]
    case "broadcast":
      return [
        Self("topology", #""topology": {"n0": ["n1"], "n1": ["n0"]}"#),
        Self("broadcast", #""message": 7"#),
        Self("read", reply: #""messages": [7]"#),
      ]
    case "g-set":
      return [Self("add", #""element": 7"#), Self("read", reply: #""value": [7]"#)]
    case "g-counter", "pn-counter":
      return [Self("add", #""delta": 3"#), Self("read", reply: #""value": 3"#)]
    case "kafka":
      return [
        Self("send", #""key": "a", "msg": 41"#, reply: #""offset": 0"#),
        Self("poll", offsets, reply: #""msgs": {"a": [[0, 41], [1, 42]]}"#),
        Self("commit_offsets", offsets),
        Self("list_committed_offsets", #""keys": ["a", "b"]"#, reply: offsets),
      ]
    case "lin-kv":
      return [
        Self("read", #""key": 1"#, reply: #""value": 6"#),
        Self("write", #""key": 1, "value": 6"#),
        Self("cas", #""key": 1, "from": 6, "to": 7"#),
      ]
    case "txn-rw-register":
      return [
        Self("txn", #""txn": [["w", 1, 6], ["r", 1, null]]"#, reply: #""txn": [["w", 1, 6], ["r", 1, 6]]"#)
      ]
    case "txn-list-append":
      return [
        Self(
          "txn", #""txn": [["append", 1, 6], ["r", 1, null]]"#,
          reply: #""txn": [["append", 1, 6], ["r", 1, [6]]]"#)
      ]
    default:
      return nil
    }
  }
}
