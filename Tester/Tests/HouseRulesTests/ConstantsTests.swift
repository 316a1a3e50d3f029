import Foundation
import TesterSupport
import Testing

/// The kernel model's constants and system call numbers are those of the C headers.
@Suite(.threaded) struct ConstantsTests {
  private static let headers = """
    errno.h fcntl.h limits.h poll.h sched.h signal.h time.h unistd.h net/if.h netinet/in.h netinet/tcp.h netinet/udp.h \
    sys/file.h sys/mman.h sys/socket.h sys/stat.h sys/syscall.h sys/time.h sys/uio.h sys/wait.h linux/fs.h linux/futex.h \
    linux/magic.h linux/netlink.h linux/rtnetlink.h linux/sockios.h
    """
  /// Debian 12's headers do not have these system calls yet.
  private static let newCalls = ["futex_wake", "futex_wait", "futex_requeue", "fchmodat2"]

  private func assertions() throws -> [String] {
    var all: [String] = []
    for file in try SourceTree.files(["Tester/Sources/VirtualPrograms/VirtualKernel/ABI"]) {
      for line in file.lines {
        let words = line.split { " :=(),".contains($0) }.map(String.init)
        guard
          let value = words.last.map({
            $0.first?.isLetter == true ? $0 : $0.replacing("_", with: "").replacing("0o", with: "0")
          })
        else { continue }
        if line.hasPrefix("let "), words[1] == words[1].uppercased() {
          all.append("(long)\(words[1]) == \(value)")
        } else if line.contains("= SocketOption("), file.name == "SocketOption" {
          all.append("\(words[2]) == \(value)")
        } else if words.count == 3, words[0] == "case", file.name == "ErrorNumber" {
          all.append("\(words[1]) == \(value)")
        } else if words.count == 3, words[0] == "case", file.name == "SyscallNumber",
          !Self.newCalls.contains(words[1])
        {
          all.append("SYS_\(words[1]) == \(value)")
        }
      }
    }
    return all
  }

  /// Returns the compiler's errors.
  private func compile(_ assertions: [String]) throws -> String {
    let source = TestPath.temporary("eddy-constants-", suffix: ".c")
    defer { try? FileManager.default.removeItem(at: source) }
    let lines =
      Self.headers.split(separator: " ").map { "#include <\($0)>" }
      + assertions.map { "_Static_assert(\($0), \"\($0)\");" }
    try lines.joined(separator: "\n").write(to: source, atomically: true, encoding: .utf8)
    let compiler = Process()
    let errors = Pipe()
    compiler.executableURL = URL(filePath: "/usr/bin/env")
    compiler.arguments = ["clang", "-D_GNU_SOURCE", "-w", "-fsyntax-only", source.path]
    compiler.standardError = errors
    try compiler.run()
    return String(decoding: errors.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
  }

  #if arch(x86_64)
    @Test(.needs("clang")) func theConstantsMatchTheHeaders() throws {
      let all = try assertions()
      expectGreater(all.count, 300)
      try expectEqual(compile(all), "")
    }
  #endif

  @Test(.needs("clang")) func aWrongConstantIsFound() throws {
    try expectContains(compile(["EAGAIN == 12"]), "EAGAIN == 12")
  }
}
