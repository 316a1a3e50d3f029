import TesterSupport
import Testing

/// Names, addresses and volumes follow the containers.
@Suite(.threaded, .needsNamespaces) struct ServiceNameTests {
  /// Runs a script in the service `client`, which has the project in its working directory.
  private func expectSuccess(
    _ script: String, services: String = "db: {command: sleep infinity}", files: [String: String] = [:],
    build: String = "true"
  ) throws {
    let project = try ProjectFolder(
      services: "\(services)\nclient: {command: sleep infinity, working_dir: /p, volumes: ['.:/p:ro']}")
    for (name, text) in files { try project.write(name, text) }
    try project.writeScript(
      "run", "set -ex\naddresses() { getent hosts $@ | cut -d' ' -f1 | xargs; }\n\(script)")
    let (code, text) = try project.shell("\(build) && eddy simulate . --run 'client: /p/run' --verify")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "reproducible: yes")
  }

  /// - Parameters:
  ///   - lookup: A command that prints the address of `db`.
  ///   - error: What it prints for an unknown name.
  func expectNameFollows(
    _ lookup: String, error: String, setup: String = "", files: [String: String] = [:], build: String = "true"
  ) throws {
    let script: String = """
      \(setup)
      prints() { sleep 3; [[ "$({ \(lookup); } 2>&1)" = *"$1"* ]]; }
      prints 10.0.0.1
      eddy-ctl stop -t 0 db
      prints '\(error)'
      eddy-ctl start db
      prints 10.0.0.1
      """
    try expectSuccess(script, files: files, build: build)
  }

  @Test func `glibc resolves only a running service`() throws {
    try expectNameFollows("getent ahosts db || echo code $?", error: "code 2")
  }

  @Test func `a scaled name lists the running replicas in varying order`() throws {
    try expectSuccess(
      """
      test "$(addresses web | wc -w)" = 3
      eddy-ctl stop -t 0 web-2
      orders=$(for _ in {1..12}; do addresses web; done | sort -u | xargs)
      test "$orders" = '10.0.0.1 10.0.0.3 10.0.0.3 10.0.0.1'
      """, services: "web: {command: sleep infinity, scale: 3}")
  }

  @Test func `services swap addresses if they come up in another order`() throws {
    try expectSuccess(
      """
      redeploy() { eddy-ctl down -t 0 a b; eddy-ctl up -d $1; eddy-ctl up -d $2; }
      redeploy a b
      test "$(addresses a b)" = '10.0.0.1 10.0.0.2'
      redeploy b a
      test "$(addresses a b)" = '10.0.0.2 10.0.0.1'
      """, services: "a: {command: sleep infinity}\nb: {command: sleep infinity}")
  }

  @Test func `down -v empties a shared volume once`() throws {
    try expectSuccess(
      "eddy-ctl down -v -t 0 a b; eddy-ctl up --wait --wait-timeout 10 a b",
      services: """
        a: &writer
          command: sh -c 'hostname >> /data/starts; exec sleep infinity'
          volumes: ['data:/data']
          healthcheck: {test: 'sort /data/starts | xargs | grep -x "a b"', interval: 1s}
        b: *writer
        """)
  }
}
