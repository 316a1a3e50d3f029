import TesterSupport
import Testing

/// A stored run keeps its data, and can be replayed from anywhere.
@Suite(.threaded, .needsNamespaces) struct ReplayCommandTests {
  @Test(arguments: ["replay", "debug -- true"])
  func `an unset environment variable is reported if the project needs it`(command: String) throws {
    let project = try ProjectFolder(services: "app: {command: '${PROGRAM}'}")
    try requireEqual(project.shell("PROGRAM=false eddy simulate compose.yaml").code, 1)
    let (code, text) = try project.eddy(command)
    expectNotEqual(code, 0, "\(text)")
    expectContains(text, "differs: the environment variable PROGRAM is not set")
  }

  @Test func `a program that is no longer used is not called missing`() throws {
    let project = try ProjectFolder(services: "app: {command: '${PROGRAM}'}")
    try project.shell("PROGRAM=false eddy simulate compose.yaml")
    let text = try project.shell("PROGRAM=true eddy replay").text
    expectContains(text, "/false is no longer used")
    expectLacks(text, "is missing")
  }

  @Test(arguments: ["sh -- node.sh", "/bin/sh -- $PWD/node.sh"])
  func `the script of an interpreted node locates the project`(program: String) throws {
    let project = try ProjectFolder(services: "")
    try project.write("first/node.sh", "sleep 1; echo original; exit 1")
    try project.shell("mkdir other; cd first; eddy simulate --check none --node-count 1 --bin \(program)")
    for command in [
      "cd other; eddy replay ../first/store/latest", "cp -a first second; cd second; eddy replay",
    ] {
      let text = try project.shell(command).text
      expectContains(text, "The replay matches")
      expectContains(text, "| original")
    }
  }

  @Test func `a fix that changes only an assertion does not match`() throws {
    let project = try ProjectFolder(
      services: "client: {command: sleep infinity}",
      commands: ["singleton_driver_check": "sleep 1; always sum false"])
    try requireEqual(project.simulate().code, 1)
    try project.writeScript("test/singleton_driver_check", "sleep 1; always sum true")
    let (code, text) = try project.eddy("replay")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "does NOT match")
  }

  @Test func `a passing replay that diverges is unknown, and names what differs on the machine`() throws {
    let project = try ProjectFolder(
      services: "app: {command: [sh, -c, 'ulimit -n; test $$(ulimit -n) -le 512']}")
    try requireEqual(project.eddy("simulate --until app --no-reruns --store ci").code, 1)
    try project.shell(
      #"sed -i 's/"cpu": "/&Other /; s|"executables": {|&"/opt/bin/java": "1",|' ci/latest/replay.json"#)
    let same: String = try project.eddy("replay ci").text
    expectContains(same, "The replay matches")
    expectLacks(same, "differs:")
    let (code, text) = try project.shell("ulimit -n 512; USER=other eddy replay ci")
    expectEqual(code, 2, "\(text)")
    for part in [
      "differs: the hard limit on open files is 512", "likely reason is the CPU", "app | 512",
      "differing event",
    ] {
      expectContains(text, part)
    }
    try expectEqual(project.eddy("check latest").code, 2)
  }

  @Test func `a fix behind a wrapper script is a changed input`() throws {
    let project = try ProjectFolder(services: "")
    try project.write("start.sh", "sleep 1; . ${0%/*}/main.bash")
    try project.write("main.bash", "exit 1")
    try requireEqual(
      project.eddy("simulate --check none --node-count 1 --no-reruns --bin sh -- start.sh").code, 1)
    try project.write("main.bash", "exit 0")
    let (code, text) = try project.eddy("replay")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "differs: the file ./main.bash has changed")
  }

  @Test func `an artifact has the same inputs in a checkout at another path`() throws {
    let project = try ProjectFolder(services: "")
    try project.write(
      "ci/test/compose.yaml", "services: {app: {command: [sh, /p/script], volumes: ['../p:/p']}}")
    try project.write("ci/p/script", "exit 1")
    try project.shell(
      "rm compose.yaml; cd ci/test; eddy simulate --until app --no-reruns --store ../../report")
    let (code, text) = try project.shell(
      "find report -name latest -delete; cp -r ci desk; rm -r ci; cd desk/test; eddy replay ../../report")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "The replay matches")
    expectLacks(text, "differs:")
  }

  @Test func `a stored run cannot choose where Eddy writes`() throws {
    let project = try ProjectFolder(services: "app: {command: 'false'}")
    try requireEqual(project.eddy("simulate compose.yaml --no-reruns").code, 1)
    let (code, text) = try project.shell(
      #"sed -i '/"replay"/! s/"compose.yaml"/&, "--junit", "chosen.xml"/' store/latest/options.json; eddy replay"#
    )
    expectEqual(code, 254, "\(text)")
    expectContains(text, "unexpected --junit")
  }

  @Test func `kept data has empty directories and inner links, but no link to the host`() throws {
    let project = try ProjectFolder(
      services: "app: {command: [sh, /p/script], volumes: ['./p:/p:ro', 'data:/data']}")
    try project.write(
      "p/script",
      "cd /data; mkdir empty d; echo 1 > eddy-output; ln -s ../eddy-output d/up; ln -s /etc/passwd out; exit 1"
    )
    let text = try project.eddy("simulate compose.yaml").text
    expectContains(text, "1 data file could not be copied: app/volumes/data/out")
    try expectEqual(
      project.shell("cd store/latest/node-data/app/volumes/data; ls; cat d/up").text,
      "d\neddy-output\nempty\n1\n")
  }

  @Test(arguments: ["--time-limit 1 --rate 5 --node-count 2"])
  func `the built-in nodes are replayed, but cannot be debugged`(flags: String) throws {
    let project = try ProjectFolder(services: "")
    try project.shell("rm compose.yaml; eddy simulate -w broadcast --swarm --seed 6 \(flags)")
    let replay = try project.eddy("replay broadcast")
    expectEqual(replay.code, 0, "\(replay.text)")
    expectContains(replay.text, "The replay matches")
    let debug = try project.eddy("debug --at 1 --node n0")
    expectEqual(debug.code, 254, "\(debug.text)")
    expectContains(debug.text, "are not processes")
  }
}
