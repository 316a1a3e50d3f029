import EddyProcess
import EddyServices
import EddyText

/// The source files of a service, as far as the host has them.
struct ServiceSources: SourceFiles {
  let service: ServiceDefinition

  /// Nil if the file does not exist, or only an image has it.
  func onHost(_ path: String) -> String? {
    let whole: String = Paths.join(service.program.workingDirectory, path)
    return (service.files.source(of: whole) ?? (service.files.image == nil ? whole : nil)).flatMap(Paths.real)
  }

  func package(of file: String) -> String? {
    let names: [String] = file.split(separator: "/").map { String($0) }
    guard file.hasSuffix(".py") else { return nil }
    if let index = names.dropLast().lastIndex(where: { $0.hasSuffix("-packages") }) {
      return names[index + 1]
    }
    // `pip install --target` can use any directory.
    let index: Int? = names.indices.last { (count: Int) -> Bool in
      let folder: String = (file.hasPrefix("/") ? "/" : "") + names[..<count].joined(separator: "/")
      let entries: [String] = onHost(folder).flatMap { try? FileSystem.entries(of: $0) } ?? []
      return entries.contains { $0.hasSuffix(".dist-info") }
    }
    return index.map { names[$0] }
  }

  func isTest(_ file: String) -> Bool {
    // The project itself may be in a directory of any name.
    let below: String? = file.path(below: service.program.workingDirectory)
    let names: [Substring] = (below ?? file).split(separator: "/").suffix(below == nil ? 2 : .max)
    let name: Substring = names.last ?? ""
    return name.hasPrefix("test_") || name.hasSuffix("_test.py") || name.hasSuffix("_test.go")
      || ["conftest.py", "tests.py"].contains(name)
      || names.dropLast().contains { $0 == "test" || $0 == "tests" }
  }

  func text(of file: String) -> String? {
    onHost(file).flatMap { try? FileSystem.bytes(of: $0, limit: 4 << 20) }.map {
      String(decoding: $0, as: UTF8.self)
    }
  }
}
