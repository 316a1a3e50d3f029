import EddyComposeFiles
import EddyServices
import EddyText
import Foundation
import TesterSupport
import Testing

@Suite(.threaded) struct ClusterTests {
  /// A project of services, one a line from line 2 on, each with a command.
  private func project(_ services: KeyValuePairs<String, String>, then rest: String = "") throws
    -> ProjectFolder
  {
    try ProjectFolder(
      "services:\n" + services.map { "  \($0): {command: run, \($1)}\n" }.joined() + "name: shop\n" + rest)
  }

  @Test func aServiceHasAllItsNames() throws {
    let project = try project(
      [
        "b": "links: ['a:linked']",
        "a":
          "hostname: h, domainname: d, container_name: box, networks: {n: {aliases: [x], ipv4_address: 10.1.2.3}}",
      ], then: "networks: {n: }")
    let services = try project.read().services
    expectEqual(services.map(\.host.name), ["b", "h"])
    expectEqual(services.map(\.host.aliases), [["shop-b-1"], ["box", "h.d", "x", "linked"]])
    expectEqual(services.map(\.host.address), [nil, 0x0A01_0203])
    expectEqual(services[0].dependencies, [.init(on: "a", .started)])
    expectEqual(services.map(\.restrictions.unreachable), [["a"], ["b"]])
  }

  @Test func `names with a network are left to the DNS server`() throws {
    let project = try project(
      ["a": "environment: {URL: 'http://x.lan:80'}", "b": "networks: {n: {aliases: [x]}, e: {}}"],
      then: "networks: {n: {name: lan}, e: {external: true}}")
    try expectEqual(project.service("a").host.aliases, ["shop-a-1"])
    let names: [String] = try project.service("b").host.qualifiedNames
    expectEqual(names, ["b.e", "b.lan", "shop-b-1.e", "shop-b-1.lan", "x.lan"])
  }

  @Test func `internal networks and resolver settings rule out the default wait for DNS`() throws {
    let project = try project(
      ["a": "", "b": "networks: [n, default]", "c": "networks: [n]", "d": "dns_opt: ['ndots:1']"],
      then: "networks: {n: {internal: true}}")
    let found: [Bool] = try ["a", "b", "c", "d"].map { try project.service($0).hasDefaultResolver }
    expectEqual(found, [true, true, false, false])
  }

  @Test func aServiceWaitsForEachReplicaAndNotForWhatIsLeftOut() throws {
    let project = try project([
      "a": "depends_on: {b: {condition: service_healthy}, c: {condition: service_completed_successfully}, "
        + "d: {required: false}}",
      "b": "deploy: {replicas: 2}, healthcheck: {test: x}", "c": "", "d": "profiles: [debug]",
      "e": "scale: 0",
    ])
    try expectEqual(project.read().services.map(\.name), ["a", "b-1", "b-2", "c"])
    try expectEqual(project.service("b-2").host.aliases, ["b", "shop-b-2"])
    try expectEqual(
      project.service().dependencies,
      [
        .init(on: "b-1", .healthy), .init(on: "b-2", .healthy), .init(on: "c", .completedSuccessfully),
      ])
    project.file.variables["COMPOSE_PROFILES"] = "other,debug"
    try expectEqual(project.service().dependencies.last, .init(on: "d", .started, isRequired: false))
  }

  @Test func `the flag for profiles overrides the variable`() throws {
    let project = try project(["a": "", "b": "profiles: [debug]", "c": "profiles: [tools]"])
    project.file.variables["COMPOSE_PROFILES"] = "debug"
    project.file.profiles = ["tools"]
    try expectEqual(project.read().services.map(\.name), ["a", "c"])
    project.file.profiles = ["debgu"]
    let error = #expect(throws: (any Error).self) { try project.read() }
    expectContains(error.map { "\($0)" }, "no service has the profile")
  }

  @Test func `a service declares what it may lose`() throws {
    let keys = "scale: 2, x-eddy: {recreate: false, disposable_volumes: [/d]}"
    let replica = try project(["a": "\(keys), volumes: [/d, /e]"]).service("a-2")
    expectEqual(replica.disposableVolumes, ["a-2@d"])
    expectEqual(replica.sparedFrom, .recreate)
    let shared = try project(["a": "\(keys), volumes: ['v:/d']"], then: "volumes: {v: }")
    expectContains(shared.refusal, "a-1 must be the only service that writes to /d")
  }

  @Test(arguments: [
    ("image: redis, x-eddy: {image: host}", true), ("build: ., x-eddy: {image: host}", true),
    ("image: redis, x-eddy: {image: host, recreate: true}", false), ("x-eddy: {image: host}", false),
  ])
  func `only a swarm spares a service whose real image is unknown`(keys: String, isSpared: Bool) throws {
    let service = try project(["a": keys]).service()
    expectEqual(service.hasUnknownVolumes, isSpared)
    expectEqual(service.sparedFrom, [])
  }

  @Test func inactiveServicesAreReadOnlyOnRequest() throws {
    let project = try project([
      "a": "volumes: ['./tests:/tests'], depends_on: {b: {required: false}}",
      "b": "profiles: [p], depends_on: [d]", "c": "profiles: [p], image: missing", "d": "profiles: [p]",
    ])
    project.file.run = "a: sh /tests/run.sh"
    try project.write("tests/run.sh", "eddy-ctl up -d b")
    try expectEqual(project.read().services.map(\.name), ["a"])
    project.file.readsInactiveServices = true
    let composition = try project.read()
    expectEqual(composition.services.map(\.name), ["a", "b", "d"])
    expectEqual(composition.onDemand, [1, 2])
    expectAny(composition.notes) { $0.text.hasSuffix("their profiles: c") }
    expectEmpty(composition.services[0].dependencies)
    expectContains(composition.groups[2].problem, "image missing not found")
  }

  @Test func servicesThatCannotRunTogetherAreRefused() throws {
    let address = "networks: {default: {ipv4_address: 10.0.0.1}}"
    let cases: [(KeyValuePairs<String, String>, String)] = [
      (["a": "depends_on: [b]", "b": "links: [a]"], "3: dependency cycle between services: a → b → a"),
      (
        ["a": "depends_on: {b: {condition: service_healthy}}", "b": ""],
        "2: a waits for b to be healthy, but b has no health check"
      ),
      (["a": "depends_on: {b: {condition: healthy}}", "b": ""], "2: condition must be one of"),
      (["a": "depends_on: [b]", "b": "profiles: [p]"], "2: the required service b is disabled"),
      (["a": address, "b": address], "3: the address 10.0.0.1 is already used by service a"),
      (["a": "x-eddy: {disposable_volumes: [/d]}"], "2: disposable_volumes: no volume is mounted at /d"),
      (["c1": ""], "2: the name c1 is reserved for Eddy's clients"),
      (["lin-kv": ""], "2: the name lin-kv is reserved for a Maelstrom service"),
      (["a/b": ""], "2: invalid service name \"a/b\""),
      (["a": "scale: 2", "a-1": ""], "3: the service name a-1 conflicts with a replica of a"),
    ]
    for (services, start) in cases {
      try expectPrefix(project(services).refusal, "compose.yaml:" + start)
    }
  }

  @Test func aServiceExtendsOneOfAnotherFileWithPathsFromThere() throws {
    let base = """
      services:
        root: {command: [old, x], environment: [A=1, B=1], user: u, healthcheck: {test: [CMD, a], retries: 9}}
        base: {extends: root, env_file: b.env, volumes: ['.:/x', '.:/y'], tmpfs: /t}
      """
    let project = try ProjectFolder(
      service: """
        extends: {file: sub/base.yaml, service: base}
        environment: {B: 2}
        volumes: ['.:/y']
        healthcheck: {test: [CMD, b]}
        tmpfs: !reset []
        """, ["sub/base.yaml": base, "sub/b.env": "C=3"])
    let service = try project.service()
    try expectEqual(project.environment(), ["A=1", "B=2", "C=3"])
    expectEqual(service.program.arguments, ["run"])
    expectEqual(service.program.user, "u")
    expectEqual(service.healthCheck?.arguments, ["b"])
    expectEqual(service.healthCheck?.retries, 9)
    expectEqual(service.files.mounts.map(\.source), [.path(project.path + "/sub"), .path(project.path)])
  }

  @Test func anIncludedFileHasItsOwnVariables() throws {
    let project = try ProjectFolder(
      "include: [sub/c.yaml]\nservices: {a: {command: run$V, depends_on: [b], volumes: ['v:/v']}}",
      ["sub/c.yaml": "services: {b: {command: run$V}}\nvolumes: {v: }", "sub/.env": "V=1"])
    try expectEqual(project.read().services.map(\.program.arguments), [["run1"], ["run"]])
    try project.write("sub/c.yaml", "include: [../compose.yaml]")
    expectEqual(project.refusal, "sub/c.yaml:1: compose.yaml includes itself")
  }

  @Test func aFolderStandsForItsFileAndTheOneThatOverridesIt() throws {
    let project = try ProjectFolder(
      "",
      [
        "My App/docker-compose.yml": "services: {a: {command: [old], environment: [A=1]}}",
        "My App/docker-compose.override.yml": "services: {a: {command: [new], environment: [B=2]}}",
        "empty/x": "",
      ])
    project.file.path = project.path + "/My App/"
    try expectEqual(project.read().name, "myapp")
    try expectEqual(project.service().program.arguments, ["new"])
    try expectEqual(project.environment(), ["A=1", "B=2"])
    project.file.path = project.path + "/empty"
    expectPrefix(

      project.refusal, "no Compose file found in empty or its antithesis/config (looked for compose.yaml")
  }

  @Test(arguments: [
    ("links: [b]", true), ("volumes_from: [b]", false), ("depends_on: [b]", false),
    ("links: [b], depends_on: [b]", false), ("links: [b], volumes_from: [b]", true),
    ("depends_on: {b: {condition: service_started, restart: true}}", true),
  ])
  func aServiceRestartsWithItsDependenciesAsInCompose(_ keys: String, _ restarts: Bool) throws {
    let project = try ProjectFolder(
      "services: {a: {command: run, scale: 2, \(keys)}, b: {command: run, scale: 2}}")
    let expected: [String] = restarts ? ["b-1", "b-2"] : []
    try expectEqual(project.service("a-2").restartsWith, expected)
  }

  @Test func anExternalVolumeIsMarked() throws {
    let project = try ProjectFolder(
      """
      services: {a: {command: run, volumes: ['kept:/a', 'own:/b']}}
      volumes: {kept: {external: true, name: other}, own: {}}
      """)
    let marks: [Bool] = try project.service("a").files.mounts.map(\.isExternal)
    expectEqual(marks, [true, false])
  }
}
