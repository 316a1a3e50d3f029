import TesterSupport
import Testing

@Suite(.threaded, .needsNamespaces) struct ProjectStartTests {
  /// A pipe can be read only once.
  @Test func aSweepReadsTheProjectOnce() throws {
    let project = try ProjectFolder(services: "job: {command: 'true'}")
    let (code, text) = try project.shell("eddy simulate -f <(cat compose.yaml) --seeds 1..4")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "4 seeds, 0 failing")
  }

  @Test func `only a changed project gets another trial run`() throws {
    let project = try ProjectFolder(services: "db: {command: sh /db.sh, volumes: ['./db.sh:/db.sh:ro']}")
    for (word, hasTrial) in [("one", true), ("one", false), ("two", true)] {
      try project.write("db.sh", "echo \(word) # antithesis_setup\n")
      let text = try project.shell("eddy simulate compose.yaml --until db --log-stderr").text
      expectEqual(text.contains("(trial run) db: \(word)"), hasTrial, "\(text)")
      expectContains(text, "\ndb: \(word)")
    }
  }

  @Test func `a project without an SDK starts once`() throws {
    let project = try ProjectFolder(services: "db: {command: echo one}")
    let text = try project.shell("eddy simulate compose.yaml --until db --log-stderr").text
    expectContains(text, "\ndb: one")
    expectLacks(text, "(trial run)")
  }

  @Test func `a failed start says why it may not be reproducible`() throws {
    let project = try ProjectFolder(
      services:
        "db: {command: sh -c 'cat /proc/interrupts > /dev/null; exit 1', healthcheck: {test: 'false'}}")
    let text = try project.shell("eddy simulate compose.yaml --run 'db: true'").text
    expectContains(text, "could not be started")
    expectContains(text, "db read /proc/interrupts")
  }

  @Test func `a report that the search misses gives the same run`() throws {
    let project = try ProjectFolder(services: "db: {command: /start, volumes: [./start:/start]}")
    try project.writeScript("start", #"sleep 1; say '{"anti''thesis_setup": "complete"}'; sleep 1"#)
    let command = "eddy simulate compose.yaml --until db --seed 1"
    let text = try project.shell("\(command); eddy replay; \(command) --awaits-setup true").text
    let lines: [Substring] = text.split(separator: "\n")
    let digests: [Substring] = lines.filter { $0.hasPrefix("digest:") }
    let restarts: [Substring] = lines.filter { $0.contains("Starting again") }
    expectEqual(digests.count, 3, "\(text)")
    expectEqual(Set(digests).count, 1, "\(text)")
    expectEqual(restarts.count, 1, "\(text)")
    expectLacks(text, "after the test had begun")
  }

  @Test func `a replay waits for the setup only if the stored run did`() throws {
    let project = try ProjectFolder(services: "db: {command: /start, volumes: [./start:/start]}")
    try project.writeScript("start", #"sleep 1; say '{"antithesis_setup": "complete"}'; sleep 1"#)
    let command = "eddy simulate compose.yaml --until db --seed 1 --awaits-setup false"
    let text = try project.shell("\(command) > out 2>&1; eddy replay").text
    expectContains(text, "only after the test had begun")
    let lines: [Substring] = try project.text(of: "out").split(separator: "\n")
    let replay: Substring? = lines.first { $0.hasPrefix("replay:") }
    expectSuffix(replay, " --awaits-setup false --seed 1", "\(lines)")
  }

  @Test(arguments: [false, true]) func `an image is searched for an SDK`(hasSDK: Bool) throws {
    let project = try ProjectFolder(services: "db: {image: 'db:1', command: /app}")
    // The word spans two reads.
    let word = hasSDK ? "antithesis_setup" : "antithesis_assert"
    try project.write("tree/app", String(repeating: " ", count: 65_530) + word)
    let text = try project.shell(
      "eddy image add ./tree db:1; eddy simulate compose.yaml --until db; echo sdk=$(cat images/*/has-sdk)"
    ).text
    expectContains(text, "sdk=\(hasSDK)")
  }

  @Test(arguments: [""])
  func `an interrupted start keeps its logs`(flags: String) throws {
    let project = try ProjectFolder(
      services: """
        db:
          command: sh -c 'echo rebuilding; while sleep 0.001; do true; done'
          healthcheck: {test: 'false', interval: 200s}
        """)
    let (code, text) = try project.shell(
      """
      : > out
      nohup '\(Files.executable("eddy"))' simulate compose.yaml --log-stderr \(flags) > out 2>&1 &
      for _ in $(seq \(hangLimit * 10)); do grep -q 'db: rebuilding' out && break; sleep 0.1; done
      kill -HUP $!; sleep 0.05; kill $!; wait $!; echo code=$?; eddy logs && eddy debug -- true
      """)
    expectEqual(code, 0, "\(text)")
    expectContains(text, "code=143")
    expectContains(text, "db | rebuilding")
  }

  func neverHealthyProject() throws -> ProjectFolder {
    try ProjectFolder(
      services: """
        db:
          command: sh -c 'while sleep 0.001; do true; done'
          healthcheck: {test: 'false', interval: 200s}
        """)
  }

  @Test func `an interrupted sweep says how to watch its running seed`() throws {
    let project = try neverHealthyProject()
    let text = try project.shell(
      """
      '\(Files.executable("eddy"))' simulate compose.yaml --awaits-setup false --seeds 4..5 --jobs 1 &
      for _ in $(seq \(hangLimit * 10)); do
        # Until the sweep listens for signals, a child is only a probe of the machine.
        ls -l /proc/$!/fd 2>/dev/null | grep -q signalfd && for child in $(cat /proc/$!/task/$!/children); do
          # A batch leads a process group in the sweep's session.
          read -r _ _ _ _ group session _ < /proc/$child/stat
          (( group == child && session != child )) && break 2
        done
        sleep 0.1
      done
      kill $!; wait $!
      """
    ).text
    expectContains(text, "Seed 4 was still running")
    expectContains(text, "--seed 4")
  }
}
