import TesterSupport
import Testing

@Suite(.threaded, .needsNamespaces, .needs("python3")) struct TruncatedReplyTests {
  /// `api` passes on what `db` sends before EOF. That is a bug if the response has a length.
  private static let program: String = #"""
    import _socket, posix, sys
    def get(host):
        peer, data = _socket.socket(), b""
        try:
            peer.connect((host, 80))
            peer.send(b"GET /a HTTP/1.0\r\n\r\n")
            while piece := peer.recv(99):
                data += piece
        except OSError:
            return b""
        return data.partition(b"\r\n\r\n")[2]
    if sys.argv[1] == "suite":
        sys.exit(get(b"api") != b"12345")
    if sys.argv[1] == "load":
        sys.exit(any(get(b"db") not in (b"", b"12345") for _ in range(20)))
    server = _socket.socket()
    server.bind(("", 80))
    server.listen()
    while True:
        client = _socket.socket(fileno=server._accept()[0])
        client.recv(99)
        body = b"12345" if sys.argv[1] == "db" else get(b"db")
        client.send(b"HTTP/1.0 %d -\r\n%s: %d\r\n\r\n%s" % (200 if body else 503, posix.environ[b"HEADER"], len(body), body))
        client.close()
    """#

  func makeProject() throws -> ProjectFolder {
    let project = try ProjectFolder(
      services: """
        db: {command: python3 -S /p/a.py db, volumes: ['./p:/p:ro']}
        api: {command: python3 -S /p/a.py api, volumes: ['./p:/p:ro']}
        tests: {command: sleep infinity, volumes: ['./p:/p:ro']}
        """)
    try project.write("p/a.py", Self.program)
    return project
  }

  static let cutReplies: String =
    "--run 'tests: python3 -S /p/a.py load' --fault 'cut 100% 0..' --seed 1 --no-reruns"

  @Test(arguments: [cutReplies], ["Content-Length"])
  func halfAReplyIsABugOnlyIfItHasALength(flags: String, header: String) throws {
    let project = try makeProject()
    let (code, text) = try project.eddy("simulate \(flags) --env HEADER=\(header)")
    expectEqual(code, header == "Age" ? 0 : 1, "\(text)")
    expectLacks(text, "Left out")
    if code == 1 { expectContains(try project.text(of: "store/latest/messages.jsonl"), #""dropped":"#) }
  }
}
