import TesterSupport
import Testing

/// A power loss reaches the data in a bind mount, or the run says that it has not.
@Suite(.threaded, .needsNamespaces) struct BindMountTests {
  /// `db` exits if it has lost a row that it had acknowledged. The power loss always has an effect on `cache`.
  private func project(sync: String = "true", dbMounts: String = "", clientMounts: String = "") throws
    -> ProjectFolder
  {
    let health = "healthcheck: {test: 'true', interval: 1s}"
    let project = try ProjectFolder(
      services: """
        db: {command: /db, volumes: [./db:/db:ro, ./data:/data, \(dbMounts)], \(health)}
        cache: {command: [sh, -c, 'sleep 6; echo x >/cache/x; sleep infinity'], volumes: [data:/cache], \(health)}
        client: {command: sleep infinity, volumes: [\(clientMounts)], \(health)}
        """)
    try project.write("data/rows", "first\n")
    try project.writeScript(
      "db",
      """
      grep -q first /data/rows || exit 8
      [ ! -e /var/tmp/acked ] || grep -q row /data/rows || exit 9
      sleep 6; echo row >>/data/rows; \(sync); touch /var/tmp/acked; sleep infinity
      """)
    return project
  }

  private let fault = "--fault 'power-loss db,cache 4..5' --no-reruns"

  @Test(arguments: [("true", 1), ("sync /data/rows", 0)], ["client: sleep 15", "sleep 15"])
  func `a power loss reaches a bind mount that one service writes`(
    db: (sync: String, code: Int32), command: String
  ) throws {
    let project = try project(sync: db.sync, clientMounts: "./data:/data:ro")
    let (code, text) = try project.eddy("simulate --run '\(command)' \(fault)")
    expectEqual(code, db.code, "\(text)")
    try expectEqual(project.text(of: "data/rows"), "first\n")
  }

  @Test func `a power loss reaches a directory that its service mounts twice`() throws {
    let (code, text) = try project(dbMounts: ".:/app").eddy("simulate --run 'client: sleep 15' \(fault)")
    expectEqual(code, 1, "\(text)")
  }

  @Test(arguments: ["", "--seeds 1..2"]) func `a mount with two writers leaves the run unknown`(flags: String)
    throws
  {
    let (code, text) = try project(clientMounts: "./data:/data").eddy(
      "simulate --run 'client: sleep 15' \(fault) \(flags)")
    expectEqual(code, 2, "\(text)")
    expectContains(text, "the power loss of db did not reach what it wrote to /data")
  }

  @Test func `a failing run keeps only the files that it wrote to the mount`() throws {
    let project = try project()
    try project.write("data/key", "dummy-secret")
    try expectEqual(
      project.eddy("simulate --run 'client: sleep 15; false' --fault 'power-loss cache 4..5'").code, 1)
    try expectEqual(
      project.shell("cd store/latest/node-data; find . -name rows -o -name key").text,
      "./db/volumes/data/rows\n")
  }
}
