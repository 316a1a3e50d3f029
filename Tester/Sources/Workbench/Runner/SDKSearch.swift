import EddyEventLoop
import EddyProcess
import EddyServices
import EddySimulatedRuns

/// Searches a project for code that can report the end of the setup. Without any, a single run needs no trial run.
enum SDKSearch {
  /// The report itself, and the names of SDKs whose code is compressed, in UTF-16 or installed elsewhere.
  private static let signs: [String] = [
    "antithesis_setup", "antithesis.lifecycle", "from antithesis import", "antithesis-sdk", "com/antithesis",
    "Antithesis.SDK",
  ]
  /// A part of each sign, so that most files are read once.
  private static let stem = "ntithesis"
  /// Searching a larger input for each run would cost as much as a typical trial run.
  private static let byteLimit = 512 << 20

  /// Also true if the project is too large to search.
  ///
  /// - Parameter outputs: Files and directories that Eddy writes.
  static func mayReportSetup(_ target: Target, ignoring outputs: [String]) -> Bool {
    guard let project = target.project else { return false }
    let services: [ServiceDefinition] = project.versions
    let configuration = String(describing: services)
    if signs.contains(where: { configuration.firstRange(of: $0) != nil }) { return true }
    let ignored: [String] = outputs.compactMap { Paths.real($0) }
    let inputs: [String] = target.inputPaths + project.hostDirectories
    let roots: [String] = inputs.compactMap { Paths.real($0) }
    for root in Set(roots).sorted() {
      let (files, isComplete) = Fingerprint.files(below: root, ignoring: ignored)
      let size: Int = files.reduce(0) { $0 + min($1.info.size, byteLimit) }
      guard isComplete, size < byteLimit else { return true }
      if files.contains(where: { hasSign(file: $0.path) }) { return true }
    }
    let images: [String] = services.compactMap { $0.files.image }
    let digests: [String] = project.imageDigests.values.filter { !$0.isEmpty }
    for root in Set(images).sorted() {
      let isStored: Bool = digests.contains { root.hasSuffix("/\($0.suffix(64))/root") }
      if hasSign(image: root, isStored: isStored) { return true }
    }
    return false
  }

  /// An image in the image store never changes, so the result is kept next to its files.
  private static func hasSign(image root: String, isStored: Bool) -> Bool {
    let record: String = Paths.folder(of: root) + "/has-sdk"
    if isStored, let bytes = try? FileSystem.bytes(of: record, limit: 16),
      let known = Bool(String(decoding: bytes, as: UTF8.self))
    {
      return known
    }
    let (files, isComplete) = FileSystem.files(
      below: root, limit: Fingerprint.entryLimit, skips: { _, _ in false })
    let size: Int = files.reduce(0) { $0 + min($1.info.size, byteLimit) }
    guard isComplete, isStored || size < byteLimit else { return true }
    // An absolute symbolic link would lead out of the image.
    let isFound: Bool = files.contains { file in
      FileSystem.info(of: file.path, followsLink: false)?.isRegular == true && hasSign(file: file.path)
    }
    if isStored { try? FileSystem.replace(record, with: String(isFound), isSynchronized: false) }
    return isFound
  }

  private static func hasSign(file path: String) -> Bool {
    // A file in /proc has no size, and reading it may block.
    guard let info = FileSystem.info(of: path), info.size > 0 else { return false }
    func has(_ text: String) -> Bool { (try? FileSystem.contains(text, in: path)) ?? false }
    return has(stem) && signs.contains(where: has)
  }
}
