import Foundation
import TesterSupport
import Testing

@Suite(.threaded, .needsNamespaces) struct WaitTests {
  static let powerLoss: String = "--fault 'power-loss db 1..2'"

  @Test(arguments: [
    (
      "s.recv(1)", powerLoss, "without a socket timeout or keepalive",
      "db forgot that connection in its power loss at 1.000 s"
    )
  ]) func aFailureSaysWhoWaits(python: String, flags: String, first: String, second: String) throws {
    let project = try ProjectFolder(
      services: """
        {db: {command: /usr/bin/python3 -S /a.py db, volumes: ['data:/data', './a.py:/a.py:ro']}, \
        app: {command: /usr/bin/python3 -S /a.py, volumes: ['./a.py:/a.py:ro']}}
        """)
    try project.write(
      "a.py",
      """
      import _socket, fcntl, os, select, sys, time
      s = _socket.socket()
      if sys.argv[1:]: s.bind(('', 80)); s.listen(); s._accept(); time.sleep(999)
      time.sleep(1); s.connect(('db', 80)); s.send(b'hello db')
      \(python)

      """)
    for command in [
      "simulate --run 'app: sh -c \"sleep 9; false\"' --no-reruns \(flags)", "check store/latest",
    ] {
      let (_, text) = try project.eddy(command)
      for part in ["app (thread `python3`)", first, second] { expectContains(text, part) }
    }
  }
}
