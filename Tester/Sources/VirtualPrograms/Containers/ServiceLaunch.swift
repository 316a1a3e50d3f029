import CEddyVirtualProcess
package import EddyEventLoop
package import EddyProcess
package import EddyServices
import EddyVirtualDisk

/// A program of a service, with all that is looked up among the service's files: its file, its user and its home.
package struct ServiceLaunch {
  static let usualPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

  package let program: ServiceProgram
  /// Whether there is one real user, who appears as this one.
  package let isPretended: Bool
  package let droppedCapabilities: UInt64
  private let root: RootFolder
  package private(set) var path = ""
  package private(set) var environment: [String]
  package private(set) var user: UInt32 = 0
  package private(set) var group: UInt32 = 0
  package private(set) var groups: [UInt32] = []

  package init(_ program: ServiceProgram, in root: RootFolder, host: String, of service: ServiceRoot)
    throws(ContainerError)
  {
    self.program = program
    self.root = root
    (isPretended, droppedCapabilities) = (service.hasOneUser, service.droppedCapabilities)
    environment = program.environment
    let home = try findUser()
    for (name, value) in [("HOME", home), ("HOSTNAME", host), ("PATH", Self.usualPath)]
    where self[name] == nil {
      environment.append("\(name)=\(value)")
    }
    path = try findProgram()
  }

  private subscript(variable: String) -> String? {
    environment.first { $0.utf8.starts(with: (variable + "=").utf8) }
      .map { String(decoding: $0.utf8.dropFirst(variable.utf8.count + 1), as: UTF8.self) }
  }

  /// Sets the user and the groups. Returns the home. A number needs no entry.
  private mutating func findUser() throws(ContainerError) -> String {
    let parts = (program.user ?? "").split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
    let name = parts[0].isEmpty ? "0" : String(parts[0])
    let groupName = parts.count == 2 && !parts[1].isEmpty ? String(parts[1]) : nil
    func find(_ name: String, in table: [[String]]) -> (id: UInt32, entry: [String]?)? {
      let number = UInt32(name) ?? (name == "root" ? 0 : nil)
      let entry = table.first { number == nil ? $0[0] == name : UInt32($0[2]) == number }
      guard let id = number ?? entry.flatMap({ UInt32($0[2]) }), id != .max else { return nil }
      return (id, entry)
    }
    guard let (id, entry) = find(name, in: root.table("/etc/passwd").filter { $0.count >= 6 }) else {
      throw .service("the user \(name) is not in the service's /etc/passwd")
    }
    (user, group) = (id, entry.flatMap { UInt32($0[3]) } ?? 0)
    let table = root.table("/etc/group").filter { $0.count >= 3 }
    if let groupName {
      guard let found = find(groupName, in: table) else {
        throw .service("the group \(groupName) is not in the service's /etc/group")
      }
      group = found.id
    } else if let entry {
      groups = table.filter { $0.count > 3 && $0[3].split(separator: ",").contains(entry[0][...]) }
        .compactMap { UInt32($0[2]) }
    }
    for name in program.groups {
      guard let found = find(name, in: table) else {
        throw .service("the group \(name) of group_add is not in the service's /etc/group")
      }
      if !groups.contains(found.id) { groups.append(found.id) }
    }
    groups = [group] + groups.filter { $0 != group }
    return entry.flatMap { $0[5].isEmpty ? nil : $0[5] } ?? "/"
  }

  private func absolute(_ path: String) -> String {
    path.isAbsolute ? path : "\(program.workingDirectory)/\(path)"
  }

  private func findProgram() throws(ContainerError) -> String {
    guard let name = program.arguments.first, !name.isEmpty else { throw .service("no command is specified") }
    guard !name.utf8.contains(UInt8(ascii: "/")) else { return name }
    let search = self["PATH"] ?? ""
    let found = search.split(separator: ":", omittingEmptySubsequences: false).lazy
      .map { "\($0.isEmpty ? "." : $0)/\(name)" }
      .compactMap { path in root.status(of: absolute(path)).map { (path: path, status: $0) } }
      .filter(\.status.isRegular)
    guard let file = found.first(where: { $0.status.permissions & 0o111 != 0 }) ?? found.first else {
      throw .service("cannot find the program \(name) in the service's PATH (\(search))")
    }
    return file.path
  }
}

// MARK: - Failures

extension ServiceLaunch {
  /// Says why it has not started; nil if the cause is not the service's.
  ///
  /// - Parameter step: The step that has failed.
  package func explain(_ error: Errno, at step: String) -> String? {
    switch step {
    case "directory": "cannot enter the working directory \(program.workingDirectory): \(error)"
    case "user": "cannot run as user \(user) and group \(group) on this machine: \(error)"
    case "exec": explain(error)
    default: nil
    }
  }

  private func explain(_ error: Errno) -> String {
    guard let file = root.locate(absolute(path)), let status = FileStatus(file) else {
      return "\(path) does not exist in the service's file system"
    }
    guard status.isRegular else {
      return "\(path) is \(status.isDirectory ? "a directory" : "a special file"), not a program"
    }
    guard status.permissions & 0o111 != 0 else { return "\(path) is not executable. Run chmod +x on it" }
    let start = (try? RealFile(file))?.read(0..<256) ?? []
    let line = start.dropFirst(2).prefix { $0 != UInt8(ascii: "\n") && $0 != 0 }
    let interpreter = line.split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\t") }.first ?? []
    switch error {
    case .noSuchFile where !start.starts(with: "#!".utf8):
      return
        "the dynamic loader of \(path) is missing. The program was built for a different system or C library"
    case .noSuchFile where interpreter.last == UInt8(ascii: "\r"):
      return "\(path) has CRLF line endings, which break its #! line. Save it with LF line endings"
    case .noSuchFile:
      let name = String(decoding: interpreter, as: UTF8.self)
      return "cannot find \(name), the interpreter in the #! line of \(path)"
    case .executableFormat where start.starts(with: [0xEF, 0xBB, 0xBF]) || start.starts(with: [0xFF, 0xFE]):
      return "\(path) has a byte-order mark before its #! line. Save it as UTF-8 without a byte-order mark"
    case .executableFormat where start.starts(with: [0x7F] + "ELF".utf8):
      return "\(path) was built for a CPU architecture other than x86-64"
    case .executableFormat:
      return "\(path) is not a program. If it is a script, add a first line such as #!/bin/sh"
    case .permissionDenied:
      return "user \(user) does not have permission to execute \(path) or its interpreter"
    default: return "cannot execute \(path): \(error)"
    }
  }
}
