import EddyDigest
import EddyHistory
import EddyVerdicts
import EddyWire

/// A SARIF 2.1.0 log: a run for each table, a rule for each row, and a result for each case that has not passed.
///
/// It follows the rules of GitHub's code scanning, which rejects the whole file if a result has no physical location, if two
/// runs have the same category, or if a limit is exceeded.
package struct SARIFLog {
  private static let runLimit = 20
  private static let ruleIDLimit = 255
  private static let descriptionLimit = 1_024
  /// The flags that do not change what is tested, so that they must not change a run's category.
  private static let incidentalFlags = [
    "--seed", "--seeds", "--part", "--jobs", "--findings", "--junit", "--sarif", "--store", "--output",
    "--known-failure", "--budget", "--suite-fault",
  ]

  private let version: String
  private let quote: (String) -> String
  private let locate: (String) -> String?

  /// - Parameters:
  ///   - quote: Quotes an argument for a shell. A category is a digest of quoted arguments.
  ///   - locate: Returns the path of an existing file relative to the root of the repository, or its absolute path if it is
  ///     outside. Returns nil if the host has no such file.
  package init(version: String, quote: @escaping (String) -> String, locate: @escaping (String) -> String?) {
    self.version = version
    self.quote = quote
    self.locate = locate
  }

  package func text(of tables: [CheckTable]) -> String {
    let shared = tables.dropFirst(Self.runLimit - 1)
    let groups = tables.prefix(Self.runLimit - 1).map { [$0] } + (shared.isEmpty ? [] : [Array(shared)])
    var uses: [String: Int] = [:]
    let runs = groups.map { tables -> JSONValue in
      let category = self.category(
        of: tables[0].arguments.filter { $0 != "--no-reruns" && $0 != "--verbose" })
      uses[category, default: 0] += 1
      return run(of: tables, category: category + (uses[category] == 1 ? "" : "-\(uses[category] ?? 0)"))
    }
    let log: JSONValue = [
      "$schema": "https://json.schemastore.org/sarif-2.1.0.json", "version": "2.1.0", "runs": .array(runs),
    ]
    return log.prettyPrinted + "\n"
  }

  /// The same for all sweeps of one test, so that GitHub closes an alert when a later sweep passes.
  private func category(of words: [String]) -> String {
    let kept = words.indices.filter { index in
      !Self.incidentalFlags.contains(String(words[index].prefix { $0 != "=" }))
        && (index == 0 || !Self.incidentalFlags.contains(words[index - 1]))
    }
    return "eddy/" + Self.digest(of: kept.map { quote(words[$0]) }.joined(separator: " "))
  }

  private static func digest(of text: String) -> String {
    String(SHA256(Array(text.utf8)).hexadecimal.prefix(16))
  }

  private static func ruleID(of tally: CheckTally) -> String {
    let id = "\(tally.kind.rawValue)/\(tally.id)"
    guard id.utf8.count > ruleIDLimit else { return id }
    return id.prefix(bytes: ruleIDLimit - 17) + "-" + digest(of: id)
  }

  private func run(of tables: [CheckTable], category: String) -> JSONValue {
    var (rules, results, indices) = ([JSONValue](), [JSONValue](), [String: Int]())
    for table in tables {
      let fallback = subject(of: table)
      for item in table.cases {
        let row: CheckTable.Row = item.row
        let id = Self.ruleID(of: row.tally)
        let index = indices[id] ?? rules.count
        if indices.updateValue(index, forKey: id) == nil { rules.append(Self.rule(id, row.tally)) }
        guard let problem = item.problem else { continue }
        let text = row.outcome == .failed ? problem.text : "\(row.tally.name): \(problem.text)"
        var result: JSONObject = [
          "ruleId": .string(id), "ruleIndex": JSONValue(index),
          "level": problem.kind == .failure ? "error" : problem.kind == .error ? "warning" : "note",
          "message": Self.message(text), "locations": [location(of: item.finding ?? row.tally, or: fallback)],
        ]
        if row.outcome == .failed {
          result["properties"] = ["seed": .string("\(item.seed)"), "replay": .string(item.command)]
        }
        results.append(.object(result))
      }
    }
    return [
      "tool": ["driver": ["name": "eddy", "version": .string(version), "rules": .array(rules)]],
      "automationDetails": ["id": .string(category + "/")],
      "invocations": .array(tables.map(Self.invocation)), "results": .array(results),
    ]
  }

  private static func rule(_ id: String, _ tally: CheckTally) -> JSONValue {
    let description = message(tally.name, limit: descriptionLimit)
    return [
      "id": .string(id), "shortDescription": description, "fullDescription": description,
      "help": message("To reproduce a failure, run the replay command at the end of its message."),
    ]
  }

  private static func invocation(of table: CheckTable) -> JSONValue {
    var invocation: JSONObject = [
      "commandLine": .string(table.title), "executionSuccessful": .bool(table.doubt == nil),
    ]
    let notifications = table.warnings.map { text -> JSONValue in
      ["level": text.lowercased().hasPrefix("note") ? "note" : "warning", "message": message(text)]
    }
    if !notifications.isEmpty { invocation["toolExecutionNotifications"] = .array(notifications) }
    return .object(invocation)
  }

  /// In a message of SARIF, single braces stand for arguments.
  private static func message(_ text: String, limit: Int = .max) -> JSONValue {
    let text: String = text.withoutColors
    func escaped(_ text: String) -> String { text.replacing("{", with: "{{").replacing("}", with: "}}") }
    return ["text": .string(escaped(escaped(text).utf8.count > limit ? text.prefix(bytes: limit / 2) : text))]
  }

  /// The file that a command tests: its Compose file, its program or its history.
  private func subject(of table: CheckTable) -> String {
    let words = table.arguments.dropFirst()
    let programs = zip(words, words.dropFirst()).filter { $0.0 == "--bin" }.map(\.1)
    let start = words.first.flatMap { $0.hasPrefix("-") ? nil : $0 }
    let inDirectory = [
      "compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml", "history.jsonl",
    ].map {
      "\(start ?? ".")/\($0)"
    }
    let services = table.rows.filter { $0.tally.kind == .service }.map(\.tally.file)
    let candidates = services + programs + [start].compactMap(\.self) + (start == nil ? [] : inDirectory)
    return candidates.first { locate($0) != nil } ?? table.fallbackFile ?? "eddy"
  }

  private func location(of tally: CheckTally, or fallback: String) -> JSONValue {
    let (file, line) = tally.file.isEmpty ? (fallback, 1) : (tally.file, max(1, tally.line))
    let path = locate(file) ?? file
    let parts = path.split(separator: "/").map { String($0).percentEncoded }.joined(separator: "/")
    return [
      "logicalLocations": [["name": .string(tally.name)]],
      "physicalLocation": [
        "artifactLocation": ["uri": .string((path.hasPrefix("/") ? "file:///" : "") + parts)],
        "region": ["startLine": JSONValue(line)],
      ],
    ]
  }
}

extension String {
  /// The longest prefix of whole characters that fits into a number of bytes.
  fileprivate func prefix(bytes limit: Int) -> String {
    var length = 0
    return String(
      prefix { character in
        length += character.utf8.count
        return length <= limit
      })
  }
}
