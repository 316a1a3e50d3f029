import EddyHistory
import EddyProcess
import EddyRun
import EddyTiming
import EddyVirtualDisk

/// The check of `eddy crash` without `--after`: a crash must not destroy a file that exists before and after the command.
///
/// The file must have its old content, perhaps with more at its end, or a content that the command had finished writing.
struct FileRule {
  /// A file that the command changes.
  private struct Watched {
    let old, new: DiskSnapshot.File
    /// The contents that it had when the command replaced it.
    var finished: [DiskSnapshot.File] = []
    var isChanged: Bool = false
    var wasTruncated: Bool = false

    var isReplaced: Bool { !finished.isEmpty }
  }

  private static let failureName: String = "destroyed-file"
  /// Programs must cope with the loss of what they keep in these.
  private static let cacheDirectories: [String] = [".cache", "__pycache__"]

  private let snapshot: DiskSnapshot
  private let workingDirectory: String
  private var files: [String: Watched] = [:]
  private let privatePaths: Set<String>

  var isEmpty: Bool { files.isEmpty }

  /// - Parameters:
  ///   - steps: What a kill leaves at each crash point of the command, from its start to its exit.
  ///   - renamed: The new names of the command's renames.
  ///   - ignored: The patterns of `--ignore`.
  init(
    _ steps: [(after: CallKind?, files: DiskSnapshot)], renamed: Set<String>, in workingDirectory: String,
    ignored: [String]
  ) {
    (snapshot, self.workingDirectory) = (steps[0].files, workingDirectory)
    privatePaths = snapshot.privatePaths.union(steps[steps.count - 1].files.privatePaths)
    var earlier: [String: DiskSnapshot.File] = snapshot.files
    for (path, new) in steps[steps.count - 1].files.files {
      guard let old = earlier[path], !isIgnored(path, by: ignored + Self.cacheDirectories) else { continue }
      files[path] = Watched(old: old, new: new)
    }
    for (kind, step) in steps {
      let current: [String: DiskSnapshot.File] = step.files
      for (path, file) in files where current[path]?.content != earlier[path]?.content {
        files[path]?.isChanged = true
        if let kind, [.rename, .unlink, .link].contains(kind) {
          files[path]?.finished += [earlier[path]].compactMap(\.self)
        } else if let now = current[path],
          step.size(of: now) < min(step.size(of: file.old), step.size(of: file.new))
        {
          files[path]?.wasTruncated = true
        }
      }
      earlier = current
    }
    // A file that is replaced by an equal one can still lose its data.
    for (path, file) in files where !file.isReplaced && renamed.contains(name(of: path)) {
      files[path]?.finished = [file.old]
    }
    files = files.filter { $0.value.isChanged || $0.value.isReplaced }
  }

  /// A pattern matches a file, or a directory above it.
  private func isIgnored(_ path: String, by patterns: [String]) -> Bool {
    let names: [String] = path.pathNames
    return patterns.contains { (pattern: String) -> Bool in
      let own: String = pattern.hasPrefix("./") ? workingDirectory + pattern.dropFirst() : pattern
      return names.indices.contains { NamedCall.matches(own, path: names[...$0].joined(separator: "/")) }
    }
  }

  /// - Parameters:
  ///   - saved: The files after the crash, if they are a saved state. Most are then known to be whole without reading them.
  ///   - content: Returns the bytes of a file or the target of a link after the crash; nil if it is missing.
  /// - Returns: The record of the check, as that of a final test command.
  func check(at now: Instant, saved: [String: DiskSnapshot.File], content: (_ path: String) -> [UInt8]?)
    -> CommandRun
  {
    var run = CommandRun(node: 0, name: "eventually_files", start: now)
    (run.end, run.ending) = (now, .exited(code: 0))
    var destroyed: [(path: String, file: Watched, left: [UInt8]?)] = []
    for (path, file) in files.sorted(by: { $0.key < $1.key }) {
      if let id = saved[path]?.content, id == file.old.content || id == file.new.content { continue }
      let left: [UInt8]? = content(path)
      if let left, isWhole(left, of: file) { continue }
      if left == nil || file.isReplaced || file.wasTruncated {
        destroyed.append((path, file, left))
      } else if run.suspicion == nil {
        run.suspicion = doubt(about: path)
      }
    }
    guard let (path, file, left) = destroyed.first else { return run }
    let others: [String] = destroyed.dropFirst().map { name(of: $0.path) }
    run.suspicion = nil
    run.finding = CommandRun.Finding(
      name: Self.failureName, detail: "a file that is \(file.isReplaced ? "replaced" : "rewritten in place")",
      story: story(of: path, file, left: left, others: others), messages: [])
    return run
  }

  /// Says what has become of the files, the damaged ones first; nil if there are none. It quotes no content, because
  /// `--ignore` cannot hide a file from the user's check.
  func summary(content: (_ path: String) -> [UInt8]?) -> String? {
    var (damaged, whole): ([String], [String]) = ([], [])
    for (path, file) in files.sorted(by: { $0.key < $1.key }) {
      let (shown, left): (String, [UInt8]?) = ("`\(name(of: path).visible(limit: 200))`", content(path))
      if left == snapshot.bytes(of: file.new) {
        whole.append("\(shown) had its new content")
      } else if left == snapshot.bytes(of: file.old) {
        whole.append("\(shown) had its old content")
      } else if let left, !left.isEmpty {
        damaged.append("\(shown) had \(left.count.counted("byte")) of other content")
      } else {
        damaged.append("\(shown) was \(left == nil ? "missing" : "empty")")
      }
    }
    guard !files.isEmpty else { return nil }
    return
      "After the check, of the existing files that the command changes, \((damaged + whole).enumerated(limit: 3))."
  }

  private func isWhole(_ left: [UInt8], of file: Watched) -> Bool {
    // An empty file in between only reserves the name.
    let finished: [DiskSnapshot.File] = left.isEmpty ? [] : file.finished
    return left.starts(with: snapshot.bytes(of: file.old))
      || ([file.new] + finished).contains {
        snapshot.size(of: $0) == left.count && snapshot.bytes(of: $0) == left
      }
  }

  private func name(of path: String) -> String {
    path.path(below: RootFolder(workingDirectory).path).map { String($0.dropFirst()) } ?? path
  }

  /// Reports are shared, and a file that only its owner may read may hold secrets. A private directory around the whole
  /// project is no sign of that.
  private func isPrivate(_ path: String) -> Bool {
    sequence(first: path, next: \.parentPath).prefix { $0 != "/" && workingDirectory.path(below: $0) == nil }
      .contains { privatePaths.contains($0) || FileStatus($0).map { $0.permissions & 0o044 == 0 } == true }
  }

  private func doubt(about path: String) -> CommandRun.Finding {
    let story: String =
      "a crash can leave \(name(of: path).visible(limit: 200)) partly overwritten. A database may repair that when it is opened, "
      + "so pass a command that opens and checks the file to --after."
    return CommandRun.Finding(name: "overwritten-file", detail: "", story: story, messages: [])
  }

  private func story(of path: String, _ file: Watched, left: [UInt8]?, others: [String]) -> String {
    let (old, new): ([UInt8], [UInt8]) = (snapshot.bytes(of: file.old), snapshot.bytes(of: file.new))
    let difference: Int = zip(left ?? [], new).prefix(while: ==).count
    let start: Int = max(0, difference - 20)
    let isSecret: Bool =
      isPrivate(path) || FileExcerpt.hasSecretName(name(of: path))
      || [old, new, left ?? []].contains { FileExcerpt(bytes: $0, start: start).mayHaveSecret }
    func describe(_ bytes: [UInt8]?) -> String {
      guard let bytes, !bytes.isEmpty else { return bytes == nil ? "missing" : "empty" }
      let size: String = bytes.count.counted("byte")
      if bytes.allSatisfy({ $0 == 0 }) { return "\(size), all zeros" }
      guard !isSecret, let text = FileExcerpt(bytes: bytes, start: start).quote else { return size }
      return "\(size), \(text)"
    }
    let shown: String = name(of: path).visible(limit: 200)
    let rest: String =
      others.isEmpty
      ? "" : " It also destroyed \(others.map { $0.visible(limit: 100) }.enumerated(limit: 3))."
    let omission: String = isSecret ? " Its content is left out, because it may hold a secret." : ""
    let lines: [String] = [
      "before the command: \(describe(old))", "after the command:  \(describe(new))",
      "after the crash:    \(describe(left))",
    ]
    let advice: String =
      file.isReplaced && left != nil
      ? "" : "\nTo keep it, write a new file, flush and fsync that, and rename it over the old one."
    return "The crash destroyed `\(shown)`.\(rest)\(omission)".quoting(lines)
      + advice + "\nIf this file may be lost, add --ignore \(shown.shellQuoted)."
  }
}
