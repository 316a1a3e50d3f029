import EddyComposeFiles
import EddyServices
import TesterSupport
import Testing

@Suite(.threaded) struct UpgradeCheckTests {
  /// Two images in which the `changed` files differ, but not in size.
  private func check(_ keys: String, previous: String = "", changed: [String]) throws -> Composition {
    let project = try ProjectFolder(
      """
      services:
        a: {image: new, scale: 2, \(keys), x-eddy: {previous: {image: old\(previous)}}}
      volumes: {data: {}}
      configs: {c: {content: text}}
      """, ["src/main.py": "new", "copy/main.py": "new", "v1/main.py": "old"])
    for name in ["old", "new"] {
      for file in ["app/main.py", "app/app.conf", "lib/dep.py", "bin/server"] {
        let mode: Int = file == "bin/server" ? 0o755 : 0o644
        try project.write("\(name)/\(file)", changed.contains(file) ? name : "any", mode: mode)
      }
      try project.link("\(name)/current", to: "/app")
      project.images[name] = Image(root: "\(project.path)/\(name)")
    }
    var composition: Composition = try project.read()
    composition.checkUpgrades()
    return composition
  }

  private func reason(_ composition: Composition) -> String {
    composition.services[1].previous?.unchangedReason ?? ""
  }

  @Test(arguments: [
    "command: python /app/main.py, volumes: ['./src:/app']",
    "command: python /app/main.py, volumes: ['./src:/current']",
    "command: python /current/main.py, volumes: ['./src/main.py:/app/main.py']",
    "command: run, working_dir: /app, volumes: ['data:/app']",
    "command: run, working_dir: /app, volumes: [/app]",
    "command: /entrypoint.sh, volumes: ['./src:/app']",
    "command: run, working_dir: /app, configs: [{source: c, target: /app/main.py}]",
    "command: server, volumes: ['./src/main.py:/bin/server']",
  ])
  func hiddenCodeIsUntestedAlthoughOtherFilesDiffer(_ keys: String) throws {
    let composition = try check(keys, changed: ["app/main.py", "lib/dep.py", "bin/server"])
    expectContains(reason(composition), " hides /")
  }

  @Test func aHiddenConfigurationIsAWarningUnlessNothingElseDiffers() throws {
    let keys = "command: server -c app.conf, working_dir: /app, volumes: ['./src/main.py:/app/app.conf']"
    let real = try check(keys, changed: ["app/app.conf", "bin/server"])
    expectEmpty(reason(real))
    expectEqual(real.warnings.count, 1)
    let unchanged = try check(keys, changed: ["app/app.conf"])
    expectContains(reason(unchanged), "hides /app/app.conf")
  }

  @Test(arguments: ["", ", volumes: ['./copy:/app']"])
  func copiesAreTheSameVersion(_ previous: String) throws {
    let composition = try check("command: run, volumes: ['./src:/app']", previous: previous, changed: [])
    expectPrefix(reason(composition), "both versions have the same")
  }

  @Test(arguments: [
    ("", "bin/server"), (", command: old", ""), (", environment: [V=1]", ""),
    (", volumes: ['./v1:/app']", "app/main.py"), (", volumes: !override ['data:/data']", "app/main.py"),
  ])
  func aRealUpgradePasses(_ previous: String, _ changed: String) throws {
    let keys = "command: run, working_dir: /app, volumes: ['./src:/app', 'data:/data']"
    let composition = try check(keys, previous: previous, changed: [changed])
    expectEmpty(reason(composition))
    expectEmpty(composition.warnings)
  }
}
