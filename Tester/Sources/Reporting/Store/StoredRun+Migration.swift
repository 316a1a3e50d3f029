import EddyHistory
import EddyReport
import EddyRun
import EddyWire

// Reads the runs of earlier versions.

extension StoredRun {
  /// The fields of `options.json` in today's form.
  static func upgraded(options stored: JSONObject) -> JSONObject {
    var options: JSONObject = stored
    if let delay = options["sluggishness"] {
      (options["sluggishness"], options[PlanOption.processingDelay.name]) = (nil, delay)
    }
    // The thread order was among the program's flags.
    for option in [PlanOption.randomSchedule, .threadPriorities] {
      guard let words = options["program"]?.strings, words.last == "--\(option.name)" else { continue }
      options["program"] = JSONValue(strings: Array(words.dropLast()))
      options[option.name] = .string(option.choices[0])
    }
    return options
  }

  /// The cause of an abort that was stored only in words, such as `node n0 crashed: exit status 3`.
  static func abortCause(inReason reason: String?, nodes: [String]) -> AbortCause? {
    guard let line = reason?.firstUnquotedLine else { return nil }
    let node: String? = line.split { " ,:".contains($0) }.map { String($0) }.first { nodes.contains($0) }
    return AbortCause(
      node: node, code: number(after: "exit status ", in: line), signal: signal(inReason: line))
  }

  /// The signal of an exit that was stored only in words.
  static func signal(inReason reason: String) -> Int? { number(after: "killed by signal ", in: reason) }

  private static func number(after label: String, in text: String) -> Int? {
    text.firstRange(of: label).flatMap { Int(text[$0.upperBound...].prefix { $0.isNumber }) }
  }
}
