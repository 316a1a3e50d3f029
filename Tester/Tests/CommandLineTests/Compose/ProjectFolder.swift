import Foundation
import TesterSupport
import Testing

/// A Compose project in a directory that is removed with this object.
final class ProjectFolder {
  let url = TestPath.temporary()

  /// - Parameters:
  ///   - services: The lines of compose.yaml below `services:`.
  ///   - commands: The lines of shell scripts in the folder `test`, by their names.
  init(services: String, commands: [String: String] = [:]) throws {
    let indented = services.split(separator: "\n").map { "  \($0)\n" }.joined()
    try write("compose.yaml", "name: sample\nservices:\n\(indented)volumes: {data: }\n")
    for (name, lines) in commands { try writeScript("test/\(name)", lines) }
  }

  deinit { try? FileManager.default.removeItem(at: url) }

  /// What each script can call.
  private static let functions = #"""
    say() { echo "$1" >> "$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"; }
    operation() { say "{\"eddy_operation\": {\"type\": \"$1\", \"f\": \"$2\", \"value\": $3}}"; }
    always() {
      say "{\"antithesis_assert\": {\"assert_type\": \"always\", \"id\": \"$1\", \"message\": \"$1\", \"condition\": $2, \"hit\": true, \"must_hit\": true, \"location\": {\"file\": \"$0\", \"begin_line\": 7}}}"
    }
    """#

  /// Writes a script for bash that can call ``functions``.
  func writeScript(_ path: String, _ lines: String) throws {
    try write(path, "#!/bin/bash\n\(Self.functions)\n\(lines)\n")
  }

  /// Writes a file that can be executed.
  func write(_ path: String, _ text: String) throws {
    let file = url.appending(path: path)
    try FileManager.default.createDirectory(
      at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
    try writeProgram(text, to: file)
  }

  /// Runs `eddy` here, with the words of a shell's command line.
  func eddy(_ words: String) throws -> (code: Int32, text: String) {
    try output(
      of: "/bin/sh", ["-c", "EDDY_IMAGES=$PWD/images '\(Files.executable("eddy"))' \(words)"], in: url)
  }

  /// Runs a shell script here, with `eddy` on its PATH.
  @discardableResult
  func shell(_ script: String) throws -> (code: Int32, text: String) {
    let products = URL(filePath: Files.executable("eddy")).deletingLastPathComponent().path
    return try output(
      of: "/bin/bash", ["-c", "export EDDY_IMAGES=$PWD/images PATH='\(products)':$PATH; \(script)"], in: url)
  }

  func text(of path: String) throws -> String {
    try String(contentsOf: url.appending(path: path), encoding: .utf8)
  }

  /// Runs the project with its commands in the service `client`.
  func simulate(_ flags: String = "") throws -> (code: Int32, text: String) {
    try eddy("simulate compose.yaml --test client:test \(flags)")
  }

  /// The lines of a file of the last run.
  func lines(_ path: String) throws -> [String] {
    try String(contentsOf: url.appending(path: "store/latest/\(path)"), encoding: .utf8).split(
      separator: "\n"
    ).map(String.init)
  }

  /// The lines of a service's log in the last run, each without its time.
  func log(_ service: String = "client") throws -> [String] {
    try lines("node-logs/\(service).log").map { String($0.drop { $0 != "[" }) }
  }
}
