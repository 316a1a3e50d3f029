import EddyComposeFiles
import EddyServices
import Foundation
import TesterSupport
import Testing

@Suite(.threaded) struct ServiceTests {
  private func withImage(_ keys: String) throws -> ProjectFolder {
    let project = try ProjectFolder("services: {a: {image: db, \(keys)}}", ["a.env": "B=file\nC=file"])
    var image = Image(root: project.path + "/root")
    (image.entrypoint, image.command, image.user, image.workingDirectory) = (
      ["enter"], ["serve"], "db", "/srv"
    )
    image.environment = ["A=image", "B=image", "C=image", "D=image"]
    image.volumes = ["/data/", "/logs"]
    image.healthCheck = HealthCheck(["ready"])
    image.healthCheck?.retries = 7
    project.images["db"] = image
    return project
  }

  @Test(arguments: [
    ("", ["enter", "serve"]), ("command: null, entrypoint: null", ["enter", "serve"]),
    ("command: ''", ["enter"]),
    ("command: [x, 1]", ["enter", "x", "1"]), ("entrypoint: e f", ["e", "f"]),
    ("entrypoint: [], command: x", ["x"]),
    ("entrypoint: [''], command: x", ["x"]),
    (#"command: 'a $$(b c) `d e` f\tg'"#, ["enter", "a", "$(b c)", "`d e`", "f\tg"]),
    (#"command: 'a\ b "c \"d\" \e;" ''\f''g ""'"#, ["enter", "a b", #"c "d" e;"#, #"\fg"#, ""]),
  ])
  func theCommandIsMergedWithThatOfTheImage(keys: String, arguments: [String]) throws {
    try expectEqual(withImage(keys).service().program.arguments, arguments)
  }

  @Test func theEnvironmentIsThatOfTheImageThenOfFilesThenOfTheService() throws {
    let project = try withImage("env_file: a.env, environment: [C=own=1, D], hostname: h")
    project.file.machineEnvironment = ["M=1"]
    let program = try project.service().program
    let path = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
    expectEqual(program.environment, ["A=image", "B=file", "C=own=1", "HOSTNAME=h", path])
    expectEqual(program.user, "db")
    expectEqual(program.workingDirectory, "/srv")
    expectTrue(!program.keepsInputOpen)
  }

  @Test func aServiceMayTakeTheMachinesFilesInPlaceOfItsImage() throws {
    let project = try withImage(
      "x-eddy: {image: host}, command: x, user: '1:2', working_dir: /a/../b/, tty: true")
    project.file.machineEnvironment = ["PATH=/opt"]
    let service = try project.service()
    expectEqual(service.files, ServiceFiles())
    expectEqual(service.program.environment, ["HOSTNAME=a", "PATH=/opt"])
    expectEqual(service.program.user, "1:2")
    expectEqual(service.program.workingDirectory, "/b")
    expectTrue(service.program.keepsInputOpen)
  }

  @Test func aHealthCheckTakesFromTheImageWhatItDoesNotSay() throws {
    func check(_ keys: String) throws -> HealthCheck? {
      try withImage("healthcheck: {\(keys)}").service().healthCheck
    }
    var expected = HealthCheck(["ready"])
    (expected.retries, expected.interval, expected.startPeriod) = (
      7, .milliseconds(90_500), .milliseconds(20)
    )
    try expectEqual(check("interval: 1m30.5s, start_period: 20ms, timeout: 0s"), expected)
    try expectEqual(check("test: a || b")?.arguments, ["/bin/sh", "-c", "a || b"])
    try expectEqual(check("test: [CMD-SHELL, a b]")?.arguments, ["/bin/sh", "-c", "a b"])
    try expectEqual(check("test: [CMD, a, b], retries: 2")?.retries, 2)
    try expectEqual(check("test: [NONE]"), nil)
    try expectEqual(check("disable: true"), nil)
  }

  @Test func mountsAreSortedAndTheVolumesOfTheImageAreAdded() throws {
    let project = try withImage(
      """
      tmpfs: '/run:size=1m', secrets: [key], configs: [{source: key, target: /etc/key}],
       volumes: ['~/a.env:/logs/a:ro,z', 'kept:/logs', /a/b, /a-b, './none:/none',
       {type: bind, source: ., target: /b, read_only: true}, {type: tmpfs, target: /t}]
      """)
    let text = try String(contentsOfFile: project.file.path, encoding: .utf8)
    let declared = "volumes: {kept: }\nsecrets: {key: {file: a.env}}\nconfigs: {key: {file: a.env}}\n"
    try project.write("compose.yaml", declared + text)
    project.file.variables["HOME"] = project.path
    let file = ServiceFiles.Mount.Source.path(project.path + "/a.env")
    let mounts = try project.service().files.mounts
    var run = ServiceFiles.Mount(.memory, at: "/run")
    run.tmpfs.size = 1 << 20
    expectEqual(
      mounts.filter { $0.target != "/none" },
      [
        .init(.volume("a@a-b.1"), at: "/a-b"), .init(.volume("a@a-b"), at: "/a/b"),
        .init(.path(project.path), at: "/b", isReadOnly: true), .init(.volume("a@data"), at: "/data"),
        .init(file, at: "/etc/key", isReadOnly: true), .init(.volume("kept"), at: "/logs"),
        .init(file, at: "/logs/a", isReadOnly: true), run,
        .init(file, at: "/run/secrets/key", isReadOnly: true), .init(.memory, at: "/t"),
      ])
    expectAny(mounts) { $0.target == "/none" }
    try expectEqual(project.notes(), ["missing bind mount sources were replaced with new volumes: ./none"])
  }

  static let labels: [(String, ServiceDefinition.FaultKinds)] = [
    (
      "labels: {com.antithesis.exclude_from_faults: 'network,kill,pause,stop'}",
      .all
    ),
    ("labels: ['com.antithesis.exclude_from_faults=Kill, pause']", [.kill, .pause]),
    ("annotations: {com.antithesis.exclude.faults: all}", .all), ("labels: {other: all}", []),
    ("labels: {com.antithesis.exclude_from_faults: ''}", []),
  ]

  @Test(arguments: labels)
  func labelsKeepFaultsAway(keys: String, kinds: ServiceDefinition.FaultKinds) throws {
    try expectEqual(ProjectFolder(service: keys).service().sparedFrom, kinds)
  }

  static let signals: [(String, Int32)] = [
    ("", 3), ("stop_signal: int", 2), ("stop_signal: '10'", 10), ("stop_signal: SIGRTMIN+3", 37),
  ]

  @Test(arguments: signals) func `stop_signal overrides the image`(keys: String, signal: Int32) throws {
    let project = try withImage(keys)
    project.images["db"]?.stopSignal = "SIGQUIT"
    try expectEqual(project.service().stop.signal, signal)
  }

  @Test(arguments: ["stop_signal: SIGNOPE", "stop_signal: '65'", "stop_grace_period: soon"])
  func `an invalid stop setting is rejected`(keys: String) throws {
    let project = try withImage(keys)
    #expect(throws: ComposeFile.Problem.self) { try project.read() }
  }

  @Test(arguments: ["mem_limit: 512m", "mem_limit: 0, deploy: {resources: {limits: {memory: 0.5G}}}"])
  func `a memory limit is read without a note`(keys: String) throws {
    let project = try withImage(keys)
    try expectEqual(project.service().memoryLimit, 536_870_912)
    expectEmpty(try project.notes())
  }

  @Test(arguments: [
    "mem_limit: much", "mem_limit: 512", "mem_limit: 1g, deploy: {resources: {limits: {memory: 2g}}}",
  ])
  func `an invalid memory limit is rejected`(keys: String) throws {
    let project = try withImage(keys)
    #expect(throws: ComposeFile.Problem.self) { try project.read() }
  }

  @Test func `the ignored parts of deploy are named`() throws {
    let project = try withImage("deploy: {mode: replicated, resources: {limits: {memory: 1g, cpus: '2'}}}")
    try expectEqual(
      project.notes(), ["compose.yaml: ignored keys: deploy.mode, deploy.resources.limits.cpus"])
  }

  @Test func keysThatArePassedOverGiveOneNote() throws {
    let project = try withImage(
      "ports: ['1:1'], build: ., expose: [1], privileged: false, user: root, group_add: [g], x-own: 1")
    try expectEqual(project.notes(), ["compose.yaml: ignored keys: expose, ports"])
  }

  @Test func `the restrictions of a service are read`() throws {
    let project = try withImage(
      "read_only: true, cap_drop: [ALL], cap_add: [CAP_CHOWN], security_opt: [no-new-privileges]")
    let restrictions = try project.read().services[0].restrictions
    expectTrue(restrictions.hasReadOnlyRoot)
    expectEqual(restrictions.droppedCapabilities & 0b11, 0b10)
    expectNil(restrictions.securityProfile)
  }

  @Test func `a command ends at a shell operator, with a warning`() throws {
    let project = try withImage("command: a 2>b && c")
    try expectEqual(project.service().program.arguments, ["enter", "a"])
    try expectEqual(project.warnings().map { $0.contains("command ends at its unquoted >") }, [true])
  }

  static let policies: [(String, RestartPolicy)] = [
    ("restart: no", .no), ("restart: unless-stopped", .always),
    ("restart: 'on-failure:3'", .onFailure(limit: 3)),
    (
      "restart: always, deploy: {restart_policy: {condition: on-failure, max_attempts: 2}}",
      .onFailure(limit: 2)
    ),
  ]

  @Test(arguments: policies) func `the restart policy is read`(keys: String, policy: RestartPolicy) throws {
    let service = try withImage(keys).service()
    expectEqual(service.restart, policy)
    expectTrue(service.hasExplicitRestart)
  }

  @Test(arguments: [
    ("enviroment: {}", "unknown key \"enviroment\" in the service a; did you mean environment?"),
    ("network_mode: host", "network_mode is not supported: "),
    ("privileged: true", "privileged is not supported: "),
    ("build: ./app", "image "), ("image: none", "image none not found"),
    ("cap_add: [CHOWN, net_admin]", "cap_add is not supported: services cannot have NET_ADMIN"),
    ("pre_start: [{command: x}]", "pre_start is not supported"),
    ("tmpfs: '/a:mode=9'", "the tmpfs option mode must be"),
    ("extra_hosts: [legacy]", "an entry of extra_hosts must be a host name and an IP address"),
    ("command: a 'b", "command has an unclosed quote"),
    ("command: ${A/b/c}", "invalid variable substitution \"${A/b/c}\""),
    ("command: ${A:-b", "${ has no closing }"),
    ("environment: [A: b]", "an entry of environment must be a string"),
    ("env_file: none.env", "cannot read none.env: "),
    ("working_dir: a", "working_dir must be an absolute path"),
    ("healthcheck: {test: a, interval: 5}", "interval must be a duration with a unit"),
    ("healthcheck: {test: [a]}", "test must be a string, [CMD"), ("hostname: a b", "hostname must be a name"),
    ("volumes: ['data:/data']", "\"data\" is not declared in the top-level volumes section"),
    ("volumes: ['a/b:/data']", "invalid volume name \"a/b\""),
    ("volumes: ['.:/']", "the mount target cannot be /"),
    ("volumes: ['.:/a:readonly']", "unknown volume option \"readonly\""),
    ("volumes: [{type: bind, source: none, target: /a}]", "no such file or directory: none"),
    ("volumes: ['./docker.sock:/a']", "docker.sock is not supported"),
    ("networks: {default: {ipv4_address: 10.0.0.256}}", "ipv4_address must be an IPv4 host address"),
    (
      "labels: {com.antithesis.exclude_from_faults: kil}",
      "com.antithesis.exclude_from_faults must be one or more of"
    ),
    ("depends_on: [b]", "unknown service \"b\""), ("extends: a", "extends forms a cycle"),
    ("scale: 999", "too many services (the limit is 250)"),
  ])
  func whatCannotBeRunIsRefusedWithItsLine(keys: String, start: String) throws {
    try expectPrefix(ProjectFolder(service: keys).refusal, "compose.yaml:3: " + start)
  }
}
