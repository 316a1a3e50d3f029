import EddyEventLoop
import EddyProcess
import EddyWire

/// The results and reports of a run that checks have replaced, in `earlier/1`, `earlier/2` and so on.
package struct EarlierResults {
  private let run: String
  private var root: String { "\(run)/earlier" }

  package init(of run: String) { self.run = run }

  private var numbers: [Int] {
    ((try? FileSystem.entries(of: root)) ?? []).compactMap { UInt32($0) }.map { Int($0) }.sorted()
  }

  /// The oldest results that can be read; nil if none were replaced.
  var original: JSONValue? {
    for number in numbers {
      if let results = try? ResultsReader.load("\(root)/\(number)") { return results }
    }
    return nil
  }

  /// Copies the files that a check may replace. The copy is complete or absent, whenever this process stops.
  ///
  /// - Parameter others: The names of further files.
  /// - Returns: The directory of the copy; nil if there is nothing to keep, as in a plain directory of `--output`.
  package func keep(and others: [String] = []) throws(StoreError) -> String? {
    func has(_ name: String) -> Bool { StoredFile("\(run)/\(name)") != nil }
    guard
      ["options.json", "jepsen.log", "earlier/1"].contains(where: has)
        || has("results.edn") && !has("results.json")
    else { return nil }
    let last: Int = numbers.last ?? 0
    let draft: String = "\(root).\(System.processID)"
    do throws(Errno) {
      let names: [String] = try FileSystem.entries(of: run).filter { name in
        let plain: String = name.hasSuffix(".gz") ? String(name.dropLast(3)) : name
        return
          (plain.hasSuffix(".svg")
          || (["results.json", "results.edn", "index.html"] + others).contains(plain))
          && FileSystem.info(of: "\(run)/\(name)")?.isRegular == true
      }
      guard !names.isEmpty else { return nil }
      if names.allSatisfy({ isKept($0, in: last) }) { return "\(root)/\(last)" }
      try FileSystem.makeDirectories(draft)
      for name in names {
        let bytes: [UInt8] = try FileSystem.bytes(of: "\(run)/\(name)")
        try FileSystem.replace("\(draft)/\(name)") { (file) throws(Errno) in
          try bytes.span.bytes.withUnsafeBytes { (bytes) throws(Errno) in try file.writeAll(bytes) }
        }
      }
      try FileSystem.makeDirectories(root)
      try FileSystem.rename(draft, to: "\(root)/\(last + 1)")
      return "\(root)/\(last + 1)"
    } catch {
      try? FileSystem.removeTree(draft)
      throw StoreError(path: root, reason: error)
    }
  }

  private func isKept(_ name: String, in number: Int) -> Bool {
    guard let copy = try? FileSystem.bytes(of: "\(root)/\(number)/\(name)") else { return false }
    return copy == (try? FileSystem.bytes(of: "\(run)/\(name)"))
  }
}
