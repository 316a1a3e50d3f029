import Foundation
import TestSupport
package import Testing

extension Trait where Self == ConditionTrait {
  /// For a test that runs a program in virtual time.
  package static var needsPtrace: Self {
    .enabled(if: canTrace, "needs x86-64 and ptrace; see eddy doctor")
  }

  /// For a test that runs a Compose project, or expects a program's run to be reproducible.
  package static var needsNamespaces: Self {
    .enabled(if: canTrace && canIsolate, "needs x86-64, ptrace and namespaces; see eddy doctor")
  }
}

// Tests are skipped only if Eddy names what the machine lacks. After any other error, they run and fail.

private let canTrace = !eddy("simulate -w echo --node-count 1 --bin /bin/false").contains(
  "virtual time requires")

private let canIsolate = !eddy("doctor").contains(
  /FAILED +(?! |trial run)|FAILED.*not permitted|warning +personality/)

/// Runs `eddy` in a temporary directory, and returns its output.
private func eddy(_ arguments: String) -> String {
  let script = #"directory=$(mktemp -d) && cd "$directory" && "$0" \#(arguments) 2>&1; rm -rf "$directory""#
  let shell = Process()
  let pipe = Pipe()
  shell.executableURL = URL(filePath: "/bin/sh")
  shell.arguments = ["-c", script, builtProgram("eddy")]
  shell.standardOutput = pipe
  guard (try? shell.run()) != nil else { return "" }
  defer { shell.waitUntilExit() }
  return String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
}
