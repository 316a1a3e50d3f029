import TesterSupport
import Testing

/// No output of any command has a secret, whatever input it came from. All of them contain the word `dummy`.
@Suite(.threaded, .needsNamespaces) struct SecretTests {
  private static let client = #"""
    import json, os, socket, struct, sys, time, urllib.parse
    values = [os.environ[name] for name in ("FILE_TOKEN", "LITERAL_PASSWORD", "SERVICE_KEY", "GIVEN_PASSWORD")]
    values += [open("/run/secrets/key").read().strip(), os.environ["DATABASE_URL"], sys.argv[1]]
    print(values, json.dumps(values), [urllib.parse.quote(value) for value in values])
    open("/data/copy", "w").write(" ".join(values))

    def send(*parts):
        peer = socket.create_connection(("server", 80))
        for part in parts:
            peer.sendall(part)
            time.sleep(0.1)

    own = b"dum" + b"my-in-code"
    send(b"GET /?api_key=" + own + b" HTTP/1.1\r\nAuthorization: Basic " + own[:3], own[3:] + b"\r\nCookie: a=" + own + b"\r\n\r\n")
    send(b"*2\r\n$4\r\nAUTH\r\n$13\r\n" + own + b"\r\n")
    send(b"*4\r\n$3\r\nACL\r\n$7\r\nSETUSER\r\n$1\r\na\r\n$14\r\n>" + own + b"\r\n")
    send(struct.pack("!II", 16, 196608) + b"user\0a\0\0", b"p" + struct.pack("!I", 18) + own + b"\0")
    send(b"\x2f\0\0\1" + b"\0\2" + b"\0" * 30 + b"a\0\x0d" + own[:12])
    send(b'CONNECT {"user":"a","pass":"' + own + b'"}\r\n')
    send(b"\0\1" + values[0][:2].encode(), values[0][2:].encode() + b"\0")
    print(json.dumps({"antithesis_assert": {"assert_type": "always", "id": "a", "message": values[1],
        "condition": False, "hit": True, "must_hit": True, "details": values}}))
    raise KeyError("x" * 190 + values[2])

    """#
  private static let server = """
    import socket
    listener = socket.create_server(("", 80))
    peers = []
    while True:
        peers.append(listener.accept())

    """
  /// Prints the files and the payloads that have a part of a secret.
  private static let search = #"""
    import base64, json, pathlib, re
    for path in pathlib.Path("out").rglob("*"):
        data = path.read_bytes() if path.is_file() else b""
        data += b" ".join(base64.b64decode(text) for text in re.findall(rb'"bytes":"([\w+/=]*)"', data))
        for found in re.findall(rb".{0,40}(?:dummy|mmy-|my-in-code).{0,20}", data)[:1]:
            print(path, found)

    """#

  private func project() throws -> ProjectFolder {
    let project = try ProjectFolder(services: "")
    try project.write(
      "compose.yaml",
      """
      services:
        server: {command: /usr/bin/python3 -S /app/server.py, volumes: [./server.py:/app/server.py:ro]}
        app:
          command: sleep infinity
          env_file: [service.env]
          environment: {FILE_TOKEN: "${FILE_TOKEN}", LITERAL_PASSWORD: 'dummy "literal"/1', DATABASE_URL: }
          secrets: [key]
          volumes: [./client.py:/client.py:ro, data:/data]
      secrets: {key: {file: ./key.txt}}
      volumes: {data: }
      """)
    for (name, text) in [
      ("client.py", Self.client), ("server.py", Self.server), ("search.py", Self.search),
      (".env", "FILE_TOKEN=dummy-file-2\n"), ("service.env", "SERVICE_KEY=dummy-service-3\n"),
      ("key.txt", "dummy-key-4\n"),
    ] { try project.write(name, text) }
    return project
  }

  @Test func `no output of a Compose test has a secret`() throws {
    let project = try project()
    let result = try project.shell(
      """
      export DATABASE_URL=pg://app:dummy-url-5@db/app SHELL_TOKEN=dummy-shell-6
      mkdir out; exec 3>&1 >out/console 2>&1
      test() {
        eddy simulate --run "app: /usr/bin/python3 -S /client.py $SHELL_TOKEN" --env GIVEN_PASSWORD=dummy-given-7 \
          --store out/store --no-reruns "$@"
        echo "code $?" >&3
      }
      test --seeds 1..2 --findings out/findings --junit out/sweep.xml --sarif out/sweep.sarif
      eddy summary out/findings --junit out/summary.xml --html out/summary.html
      test --log-stderr --log-net-send --transcript --edn --junit out/run.xml
      eddy logs --store out/store; eddy check latest --store out/store --output out/check
      eddy compare latest latest --store out/store
      for format in svg mermaid perfetto; do eddy diagram latest --store out/store --format $format -o -; done
      eddy replay --store out/store; echo "unset $?" >&3
      GIVEN_PASSWORD=dummy-given-7 eddy replay --store out/store | grep matches >&3
      grep -m1 '^replay:' out/console >&3
      find out/store/latest/node-data -type f -name 'copy*' -printf '%f\\n' >&3
      grep -c '${FILE_TOKEN}' out/store/latest/node-logs/app.log >&3
      /usr/bin/python3 search.py >&3
      """)
    let lines = result.text.split(separator: "\n").map(String.init)
    try requireEqual(lines.count, 7, "\(result.text)")
    expectEqual(lines[..<4], ["code 1", "code 1", "unset 254", "The replay matches the stored run."])
    expectContains(lines[4], #"/client.py '"${SHELL_TOKEN}" --env GIVEN_PASSWORD "#)
    expectEqual(lines[5], "copy.masked")
    expectNotEqual(lines[6], "0")
  }

  @Test(arguments: ["test", "simulate"])
  func `no output of a node has a secret`(command: String) throws {
    let project = try project()
    try project.write(
      "node",
      "#!/bin/sh\nprintf dummy- >&2; sleep 0.1; echo 1 >&2; echo $A_KEY > $EDDY_DATA_DIR/a; echo \"{$A_KEY\"; cat\n"
    )
    let result = try project.shell(
      """
      mkdir out; eddy \(command) -w echo --node-count 1 --bin ./node --env A_KEY=dummy-1 --store out/store >out/console 2>&1
      cat out/store/latest/node-logs/n0.log; /usr/bin/python3 search.py
      """)
    expectEqual(result.text, "${A_KEY}\n")
  }

  @Test func `a command gets its credentials, also those of a CI job`() throws {
    let result = try ProjectFolder(services: "").shell(
      "rm compose.yaml; CI=1 GITHUB_TOKEN=dummy-1 SECRET_KEY=dummy-2 eddy simulate --run 'printenv GITHUB_TOKEN SECRET_KEY'"
    )
    expectEqual(result.code, 0, "\(result.text)")
    expectContains(result.text, "${GITHUB_TOKEN}\n${SECRET_KEY}")
    expectLacks(result.text, "warning")
  }

  @Test func `a replay restores a secret in the arguments of a node`() throws {
    let project = try ProjectFolder(services: "")
    try project.write("node", "#!/bin/sh\n[ ${#2} = 10 ] && exec eddy-node echo\n")
    let result = try project.shell(
      """
      export API_TOKEN=dummy-pw-1
      eddy simulate -w echo --time-limit 1 --bin ./node -- --key $API_TOKEN > console 2>&1
      grep -r dummy store console; eddy replay 2>&1 | grep matches
      """)
    expectEqual(result.text, "The replay matches the stored run.\n")
  }

  @Test(arguments: ["postgres", "dummy-pw-1", "swordfish", #"a\033[31m\tb\r"#])
  func `a replay command gives the program the same text`(value: String) throws {
    let project = try ProjectFolder(services: "")
    try project.write("show", "#!/bin/sh\necho \"$1 $DB_PASSWORD\" | cksum; exit 1\n")
    let result = try project.shell(
      """
      rm compose.yaml; value=$(printf '\(value)')
      eddy simulate --run "./show 'pg://app:$value@db'" --env "DB_PASSWORD=$value" --no-reruns > first 2>&1
      DB_PASSWORD=$value sh -c "$(sed -n 's/^replay: //p' first)" > second 2>&1
      grep -h '^[0-9]* [0-9]*$' first second
      """)
    let sums = result.text.split(separator: "\n")
    try requireEqual(sums.count, 2, "\(result.text)")
    expectEqual(sums[0], sums[1])
  }
}
