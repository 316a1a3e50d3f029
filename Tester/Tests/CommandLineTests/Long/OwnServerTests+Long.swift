import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

/// `--suite` without a Compose file. The tests start a tiny Redis in a thread, and call the project's code.
@Suite(.threaded, .needsNamespaces, .needs("python3")) struct OwnServerTests {
  @Suite(.long) struct Long {
    private static let simulate = "simulate --suite 'python3 -m unittest'"
    private static let client = """
      import socket
      def call(*words, attempts=1):
          for left in reversed(range(attempts)):
              try:
                  with socket.create_connection(("127.0.0.1", 7001)) as link:
                      link.sendall(b"*2\\r\\n" + b"".join(b"$%d\\r\\n%s\\r\\n" % (len(w), w.encode()) for w in words))
                      reply = link.recv(99)
                      if not reply: raise ConnectionError("closed")
                      return int(reply[1:])
              except OSError:
                  if not left: raise
      """
    private static let server = """
      import collections, socket, threading
      listener, counts = socket.create_server(("127.0.0.1", 7001)), collections.Counter()
      def serve():
          while True:
              try:
                  with listener.accept()[0] as link:
                      _, _, verb, _, key = link.recv(99).split()
                      counts[key] += {b"INCR": 1, b"DECR": -1}.get(verb, 0)
                      link.sendall(b":%d\\r\\n" % counts[key])
                      link.recv(1)
              except (OSError, ValueError): pass
      threading.Thread(target=serve, daemon=True).start()
      """

    private func project(code: String, tests: [String]) throws -> ProjectFolder {
      let folder = try ProjectFolder(services: "")
      let methods = tests.enumerated().map { "    def test_\($0)(self): \($1)\n" }.joined()
      try folder.write("client.py", Self.client)
      try folder.write("server.py", Self.server)
      try folder.write("shop.py", "from client import call\n\(code)")
      try folder.write(
        "test_shop.py",
        "import unittest, server, shop\nfrom client import call\nclass T(unittest.TestCase):\n\(methods)")
      _ = try folder.shell("rm compose.yaml")
      return folder
    }

    @Test func aClientThatRepeatsCommandsIsOneFinding() throws {
      let folder = try project(
        code:
          "def up(): return call('INCR', 'a', attempts=2)\ndef down(): return call('DECR', 'b', attempts=2)",
        tests: ["assert shop.up() == 1", "assert shop.down() == -1"])
      let (code, text) = try folder.eddy("\(Self.simulate) --junit junit.xml --jobs 1")
      expectEqual(code, 1, "\(text)")
      for words in [
        "Invalid: 1 distinct failure", "which harms DECR and INCR", "Call:    INCR a, sent by up (shop.py:2)",
      ] {
        expectContains(text, words)
      }
      try expectEqual(folder.text(of: "junit.xml").ranges(of: "<failure").count, 1)
      try expectEqual(folder.eddy("replay").code, 1)
      let name = "wrong-answer host>local-redis"
      for (entries, expected) in [
        ([name], 0), (["\(name) INCR"], 1), (["\(name) INCR", "\(name) DECR: test_1"], 0),
      ] {
        let run = try folder.eddy(Self.simulate + entries.map { " --known-failure '\($0)'" }.joined())
        expectEqual(Int(run.code), expected, "\(run.text)")
      }
    }

    @Test func theRetryOfAClientInOneFileIsAFinding() throws {
      let run = try project(code: "", tests: ["assert call('INCR', 'a', attempts=2) == 1"]).eddy(
        Self.simulate)
      expectEqual(run.code, 1, "\(run.text)")
    }

    /// Only the last of many equal calls is checked.
    @Test func aVanishedErrorLeadsToEveryOccurrenceWithAnyJobsAndShards() throws {
      let folder = try project(
        code:
          "def add(): call('INCR', 'a')\ndef remove():\n    try: call('DECR', 'a')\n    except OSError: pass",
        tests: [
          "[shop.add() or shop.remove() for _ in range(3)]",
          "before = call('GET', 'a'); shop.remove(); assert call('GET', 'a') == before - 1",
        ])
      func tried(_ flags: String) throws -> String {
        let run = try folder.eddy(flags)
        expectEqual(run.code, 2, "\(run.text)")
        return String(
          try require(run.text.firstMatch(of: /Tried \d+ faults, of which \d+ raised/), "\(run.text)").0)
      }
      let alone = try tried("\(Self.simulate) --jobs 1")
      try expectEqual(tried("\(Self.simulate) --jobs 2 --findings all.jsonl"), alone)
      try expectEqual(tried("\(Self.simulate) --findings all.jsonl"), alone)
      for part in 1...2 { _ = try folder.eddy("\(Self.simulate) --part \(part)/2 --findings \(part).jsonl") }
      try expectEqual(tried("summary 1.jsonl 2.jsonl"), alone)
    }

    @Test(.needs("go")) func theSenderInGoIsNamed() throws {
      let folder = try project(code: "", tests: [])
      try folder.write(
        "main.go",
        """
        package main
        import "net"
        func up() (reply string) {
          for i := 0; i < 2 && reply == ""; i++ {
            link, _ := net.Dial("tcp", "127.0.0.1:7001")
            link.Write([]byte("*2\\r\\n$4\\r\\nINCR\\r\\n$1\\r\\na\\r\\n"))
            buffer := make([]byte, 9)
            count, _ := link.Read(buffer)
            reply = string(buffer[:count])
            link.Close()
          }
          return
        }
        func main() { if up() != ":1\\r\\n" { panic("twice") } }
        """)
      try folder.write("run.py", "import server, subprocess\nexit(subprocess.call('./main'))")
      try requireEqual(folder.shell("go build -o main main.go").code, 0)
      try expectContains(
        folder.eddy("simulate --suite 'python3 run.py' --until-failure").text, "sent by main.up (main.go:6)")
    }
  }
}
