import EddyProcess
import EddyProgramOutput
import EddyServices
import EddyText

/// Finds the file on the host that a test runner means.
struct TestSources: Sendable {
  private static let entryLimit: Int = 100_000

  let composition: Composition
  /// Eddy's working directory, to which the results are relative.
  let directory: String

  /// Nil unless exactly one file fits. If the runner has named no line, it is that of the test's definition, or 0.
  func locate(_ message: TestMessage) -> SourcePlace? {
    guard let place = message.place else { return nil }
    var paths: [String] = candidates(for: place.file)
    if paths.count > 1, let name = message.function { paths.removeAll { lines(with: name, in: $0).isEmpty } }
    guard paths.count == 1 else { return nil }
    let found: [Int] =
      place.line > 0 ? [place.line] : lines(with: "def \(message.function ?? "")(", in: paths[0])
    return SourcePlace(
      file: String(paths[0].trimmingPrefix(directory + "/")), line: found.count == 1 ? found[0] : 0)
  }

  private func candidates(for file: String) -> [String] {
    guard let suite = composition.suite else { return [] }
    let service: ServiceDefinition = composition.services[suite.service]
    let start: String = service.program.workingDirectory
    let onHost: (String) -> String? = ServiceSources(service: service).onHost
    // Go names a file without its package.
    let isFromStart: Bool = !file.hasSuffix(".go") && !suite.arguments.contains { $0.contains("cd ") }
    if file.hasPrefix("/") || isFromStart, let path = onHost(Paths.join(start, file)) { return [path] }

    // The runner has another directory, or an image has a copy of the file.
    let ending: String = Paths.join("/", String(file.trimmingPrefix(start + "/")))
    let roots: [String?] =
      [onHost(start)] + composition.files.prefix(1).map { Paths.real(Paths.folder(of: $0)) }
    for case let root? in roots.uniqued() where root != "/" {
      let (files, isComplete) = FileSystem.files(below: root, limit: Self.entryLimit) { name, entries in
        name.hasPrefix(".") || name == "node_modules" || entries.contains("pyvenv.cfg")
      }
      let paths: [String] = files.map(\.path).filter { $0.hasSuffix(ending) }
      if isComplete, !paths.isEmpty { return paths }
    }
    return []
  }

  private func lines(with text: String, in path: String) -> [Int] {
    let bytes: [UInt8] = (try? FileSystem.bytes(of: path, limit: 4 << 20)) ?? []
    let lines: [ArraySlice<UInt8>] = bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
    return lines.indices.filter { lines[$0].firstRange(of: text.utf8) != nil }.map { $0 + 1 }
  }
}
