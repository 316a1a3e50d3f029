import EddyRun
import EddyText

/// Writes `-j` as `--jobs`, `--shard` as `--part`, times and dates as bare numbers and faults on one line, because jobs,
/// replay commands and the identity of a sweep derive from the command line. The parser reports invalid values.
enum CanonicalArguments {
  static func of(_ arguments: [String]) -> [String] {
    var rest: ArraySlice<String> = arguments[...]
    var words: [String] = []
    while rest.first != "--", let word = rest.popFirst() {
      let head = String(word.prefix { $0 != "=" })
      if word.hasPrefix("-j"), Int(word.dropFirst(2)) != nil {
        words += ["--jobs", String(word.dropFirst(2))]
      } else if head == "-j" {
        words.append("--jobs\(word.dropFirst(2))")
      } else if head == "--shard", arguments.first == "simulate" {
        words.append("--part\(word.dropFirst(head.count))")
      } else if let value = canonical(String(word.dropFirst(head.count + 1)), of: head) {
        words.append("\(head)=\(value)")
      } else {
        words.append(canonical(word, of: words.last ?? "") ?? word)
      }
    }
    return words + Array(rest)
  }

  /// Nil unless the text is a value of the flag with a unit of time, a date, or faults with a line break.
  private static func canonical(_ text: String, of flag: String) -> String? {
    if flag == "--date" { return (try? FlagValue.date(text)).map { String($0) } }
    let hasUnit: Bool = zip(text, text.dropFirst()).contains { $0.0.isNumber && $0.1.isLetter }
    guard hasUnit || flag == "--fault" && text.contains(where: \.isNewline) else { return nil }
    if flag == "--exec" || flag == "--step-timeout" {
      let time = String(text.prefix { $0 != ":" })
      guard Double(time) == nil, let seconds = TimeText.number(time) else { return nil }
      return "\(seconds.shortest)\(text.dropFirst(time.count))"
    }
    guard let option = PlanOption.all.first(where: { "--\($0.name)" == flag }),
      ["seconds", "ms", "number:ms", "fault"].contains(option.valueName),
      let plan = try? SimulationPlan([option.name: text])
    else { return nil }
    return option.text(plan)
  }
}

/// The canonical arguments of this program, beginning with a command. That of a custom workload simulates by default.
let typedArguments: [String] = {
  let words: [String] = Array(CommandLine.arguments.dropFirst())
  let beginsWithFlag: Bool = words.first.map { $0.hasPrefix("-") && !["-h", "--help"].contains($0) } ?? false
  return CanonicalArguments.of(
    beginsWithFlag && !ThisProgram.workloads.isEmpty ? ["simulate"] + words : words)
}()
