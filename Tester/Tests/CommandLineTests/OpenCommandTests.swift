import Foundation
import TesterSupport
import Testing

@testable import EddyCommandLine

/// `eddy open`: which run it finds, and what opens it.
@Suite(.threaded) final class OpenCommandTests {
  private let store = TestPath.temporary().path

  deinit { try? FileManager.default.removeItem(atPath: store) }

  /// A directory with the files of a run, as far as `eddy open` looks at them.
  private func make(_ name: String, hasPage: Bool = true) throws {
    let path = "\(store)/\(name)"
    try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
    try "{}".write(toFile: "\(path)/options.json", atomically: true, encoding: .utf8)
    if hasPage { try "<p>".write(toFile: "\(path)/index.html", atomically: true, encoding: .utf8) }
  }

  private func link(_ path: String, to target: String) throws {
    try FileManager.default.createSymbolicLink(atPath: "\(store)/\(path)", withDestinationPath: target)
  }

  private func makeStore() throws {
    try make("echo/20261123T011500.123+0000")
    try make("broadcast/20261123T011600.000+0000")
    try make("broadcast/20261123T011700.000+0000")
    try link("broadcast/latest", to: "20261123T011700.000+0000")
    try link("echo/latest", to: "20261123T011500.123+0000")
    try link("latest", to: "echo/20261123T011500.123+0000")
  }

  private func open(_ arguments: [String], _ environment: [String]) throws -> (code: Int32, text: String) {
    try output(
      of: "/usr/bin/env",
      ["-u", "DISPLAY", "-u", "WAYLAND_DISPLAY", "-u", "BROWSER"] + environment
        + [Files.executable("eddy"), "open", "--store", store] + arguments)
  }

  @Test(arguments: [
    ([], "echo/20261123T011500.123+0000"), (["latest"], "echo/20261123T011500.123+0000"),
    (["broadcast"], "broadcast/20261123T011700.000+0000"),
    (["broadcast/"], "broadcast/20261123T011700.000+0000"),
    (["20261123T011600.000+0000"], "broadcast/20261123T011600.000+0000"),
    (["broadcast/20261123T011600.000+0000"], "broadcast/20261123T011600.000+0000"),
    (["broadcast/20261123T011600.000+0000/index.html"], "broadcast/20261123T011600.000+0000"),
  ])
  func aRunIsFoundByItsNames(arguments: [String], run: String) throws {
    try makeStore()
    let result = try open(arguments, ["BROWSER=/bin/echo opened %s"])
    expectEqual(result.code, 0)
    let real = URL(filePath: store).resolvingSymlinksInPath().path
    expectEqual(result.text, "Page: \(real)/\(run)/index.html\nopened \(real)/\(run)/index.html\n")
  }

  @Test func aDirectoryElsewhereIsFound() throws {
    try makeStore()
    let result = try open(["\(store)/broadcast"], ["BROWSER=/bin/echo"])
    expectContains(result.text, "broadcast/20261123T011700.000+0000/index.html\n/")
  }

  @Test func withoutADisplayItSaysHowToSeeThePage() throws {
    try makeStore()
    let result = try open([], [])
    expectEqual(result.code, 0)
    expectContains(result.text, "No browser is available")
    expectContains(result.text, "python3 -m http.server 8080 --bind 127.0.0.1 -d ")
    expectContains(result.text, "ssh -N -L 8080:127.0.0.1:8080 HOST")
  }

  @Test func whatIsNoRunIsSaid() throws {
    let empty = try open(["latest"], [])
    expectEqual(empty.code, 255)
    expectContains(empty.text, "cannot find the run latest")
    expectContains(empty.text, "contains no runs")
    expectContains(empty.text, "--store")
    try makeStore()
    let result = try open(["kafka"], [])
    expectEqual(result.code, 255)
    expectContains(result.text, "workloads: broadcast, echo")
    try make("kafka/20261123T011500.123+0000", hasPage: false)
    let pageless = try open(["kafka/20261123T011500.123+0000"], [])
    expectEqual(pageless.code, 254)
    expectContains(pageless.text, "has no HTML report: No such file or directory (ENOENT)")
    expectContains(pageless.text, "The run has no history")
    try expectContains(open([""], []).text, "the name of a run must not be empty")
  }

  @Test func aBrowserThatDoesNotExistIsSaid() throws {
    try makeStore()
    let result = try open([], ["BROWSER=/no/such/browser"])
    expectEqual(result.code, 127)
    expectContains(result.text, "/no/such/browser")
  }

  @Test func theVariableComesBeforeTheDisplay() {
    expectEqual(OpenCommand.browser([:]), nil)
    expectEqual(OpenCommand.browser(["BROWSER": "", "PATH": "/none", "DISPLAY": ":0"]), nil)
    expectEqual(OpenCommand.browser(["BROWSER": "w3m -M %s:lynx"]), ["w3m", "-M"])
  }
}
