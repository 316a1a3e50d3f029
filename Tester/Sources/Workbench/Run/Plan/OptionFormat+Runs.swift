import EddyCheckers
import EddyNetwork
import EddyWire

extension OptionFormat<String> {
  /// The name of a workload.
  static var workload: Self {
    Self(
      valueName: "name", choices: WorkloadRegistry.names,
      parse: { (text) throws(OptionError) in
        let names = WorkloadRegistry.names
        guard names.contains(text) || text == TestOptions.selfDriven else {
          throw OptionError("must be one of \(names.joined(separator: ", "))")
        }
        return text
      }, print: { $0 })
  }

  /// The name of a node: usable as a file name, and not the name of a client or service.
  static var nodeName: Self {
    Self(
      valueName: "name",
      parse: { (text) throws(OptionError) in
        // A regular expression would be compiled again for each name.
        func isAlphanumeric(_ character: Character) -> Bool {
          character.isASCII && (character.isLetter || character.isNumber)
        }
        guard let first = text.first, isAlphanumeric(first),
          text.allSatisfy({ isAlphanumeric($0) || "_.-".contains($0) })
        else {
          throw OptionError(
            """
            must contain only letters, digits, "_", "." and "-", and start with a letter or digit (got \
            "\(text)")
            """
          )
        }
        if first == "c", text.count > 1, text.dropFirst().allSatisfy(\.isNumber) {
          throw OptionError("must not include \(text), which is reserved for a client")
        }
        let services = [LinearizableKV.name, SequentialKV.name, LastWriterWinsKV.name, TimestampService.name]
        guard !services.contains(text) else {
          throw OptionError("must not include \(text), which is reserved for a Maelstrom service")
        }
        return text
      }, print: { $0 })
  }
}

extension OptionFormat<[String]> {
  /// Distinct names of nodes, separated by commas.
  static var nodeNames: Self {
    var format = list(of: .nodeName, "names")
    format.parse = { [parse = format.parse] (text) throws(OptionError) in
      let names = try parse(text)
      var seen: Set<String> = []
      for name in names where !seen.insert(name).inserted { throw OptionError("must not list \(name) twice") }
      return names
    }
    return format
  }
}

extension OptionFormat<Availability> {
  /// A fraction, or `total`.
  static var availability: Self {
    Self(
      valueName: "fraction", notation: .number,
      parse: { (text) throws(OptionError) in
        if text == "total" { return .total }
        guard let fraction = Double(text), (0...1).contains(fraction) else {
          throw OptionError("must be a number from 0 to 1, or total")
        }
        return .fraction(fraction)
      },
      print: { availability in
        switch availability {
        case .total: "total"
        case .fraction(let fraction): String(fraction)
        }
      })
  }
}

extension OptionFormat<Set<Int>> {
  /// Non-negative numbers and ranges of them, separated by commas: `0-17,20`.
  static var numbers: Self {
    Self(
      valueName: "numbers",
      parse: { (text) throws(OptionError) in
        var numbers: Set<Int> = []
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
          let ends = part.split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false).map {
            Int($0)
          }
          guard let first = ends[0], let last = ends[ends.count - 1], 0 <= first, first <= last else {
            throw OptionError("must be numbers and ranges of numbers, such as 0-17,20")
          }
          guard last - first < 10_000_000 else {
            throw OptionError("must not list more than 10000000 numbers")
          }
          numbers.formUnion(first...last)
        }
        return numbers
      },
      print: { numbers in
        guard !numbers.isEmpty else { return nil }
        return ranges(numbers).map {
          $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)-\($0.upperBound)"
        }
        .joined(separator: ",")
      })
  }

  /// The numbers as disjoint ranges, ascending. O(n log n).
  private static func ranges(_ numbers: Set<Int>) -> [ClosedRange<Int>] {
    var ranges: [ClosedRange<Int>] = []
    for number in numbers.sorted() {
      if let last = ranges.last, last.upperBound + 1 == number {
        ranges[ranges.count - 1] = last.lowerBound...number
      } else {
        ranges.append(number...number)
      }
    }
    return ranges
  }
}

extension OptionFormat<[Int: Duration]> {
  /// Numbers and ranges of numbers, each with a delay in milliseconds: `1042:250,7-9:20`. Of several delays of one
  /// number the last counts.
  static var delays: Self {
    let (numbers, time) = (OptionFormat<Set<Int>>.numbers, OptionFormat<Duration>.milliseconds(atMost: 1e9))
    return Self(
      valueName: "number:ms",
      parse: { (text) throws(OptionError) in
        var delays: [Int: Duration] = [:]
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
          let sides = part.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
          guard sides.count == 2 else {
            throw OptionError(
              "must be ID:MILLISECONDS pairs, such as 1042:250 (got \"\(part)\")")
          }
          let delay = try time.parse(sides[1])
          guard delay > .zero else {
            throw OptionError("must specify a delay of more than 0 ms (got \"\(part)\")")
          }
          // Any order: each number gets the same delay.
          for number in try numbers.parse(sides[0]) { delays[number] = delay }
        }
        return delays
      },
      print: { delays in
        guard !delays.isEmpty else { return nil }
        var groups: [Duration: Set<Int>] = [:]
        for (number, delay) in delays.sorted(by: { $0.key < $1.key }) {
          groups[delay, default: []].insert(number)
        }
        return groups.sorted { $0.key < $1.key }.flatMap { delay, members in
          (numbers.print(members) ?? "").split(separator: ",").map { "\($0):\(time.print(delay) ?? "")" }
        }.joined(separator: ",")
      })
  }
}

extension OptionFormat<[ScriptedFault]> {
  /// Faults at fixed times, separated by semicolons or line breaks.
  static var script: Self {
    Self(
      valueName: "fault", notation: .statements,
      parse: { (text) throws(OptionError) in
        var faults: [ScriptedFault] = []
        for part in statements(in: text) {
          do throws(ScriptedFault.Refusal) {
            faults.append(try ScriptedFault(parsing: part))
          } catch {
            throw OptionError("\(error)")
          }
        }
        return faults
      },
      print: { $0.isEmpty ? nil : $0.map(\.description).joined(separator: "; ") })
  }

  /// Skips blank lines, and continues a line that ends with a comma or a colon. Any other empty statement remains, so that
  /// the parser rejects it: it may be a shell variable that is not set.
  private static func statements(in text: String) -> [String] {
    var statements: [String] = []
    for part in text.split(separator: ";", omittingEmptySubsequences: false) {
      var lines: [String] = []
      for line in part.split(whereSeparator: \.isNewline) where !line.allSatisfy(\.isWhitespace) {
        let words: String = line.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        let continues: Bool = lines.last?.last == "," || lines.last?.last == ":"
        if continues { lines[lines.count - 1] += " \(words)" } else { lines.append(words) }
      }
      statements += lines.isEmpty && !part.contains(where: \.isNewline) ? [""] : lines
    }
    return statements.isEmpty ? [""] : statements
  }
}
