import EddyEventLoop
import EddyTiming
import Glibc
import TestSupport
import Testing

/// How a daemon treats its three streams, whatever they are, and how it ends.
@Suite(.threaded) struct DaemonStreamTests {
  /// Runs `eddy-node echo` under a shell with these redirections, on the script's own output.
  private func shell(_ redirections: String) throws -> (output: String, exit: SpawnedProgram.Exit) {
    let null = try Descriptor(reading: "/dev/null")
    let pipe = Ends(try Pipe())
    let child = try SpawnedProgram(
      "/bin/sh", ["-c", "exec \"$0\" echo \(redirections)", DaemonProcess.path], standardInput: null,
      standardOutput: pipe.write!, standardError: pipe.write!)
    pipe.write = nil
    var output = ""
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 65536, alignment: 1)
    defer { buffer.deallocate() }
    while let count = try pipe.read!.read(into: buffer), count > 0 {
      output += String(decoding: buffer.prefix(count), as: UTF8.self)
    }
    return (output, child.wait())
  }

  private func withFile<Result>(_ name: String, _ lines: [String], _ body: (String) throws -> Result) throws
    -> Result
  {
    let path = "/tmp/eddy-test-\(getpid())-\(name)"
    let file = try Descriptor(writing: path)
    defer { unlink(path) }
    let bytes = Array(lines.joined(separator: "\n").utf8)
    try bytes.withUnsafeBytes { try file.writeAll($0) }
    return try body(path)
  }

  @Test func aFileIsAnsweredWhole() throws {
    let ids = 2..<5000
    try withFile("file", [Line.initialize] + ids.map { Line.echo($0) }) { path in
      let (output, exit) = try shell("< \(path)")
      expectEqual(exit, .code(0))
      expectEqual(
        output, ([Line.initializeReply] + ids.map { Line.echoReply($0) } + [""]).joined(separator: "\n"))
    }
  }

  @Test func aFileTakesTheAnswers() throws {
    try withFile("from", [Line.initialize]) { from in
      try withFile("to", []) { to in
        let (_, exit) = try shell("< \(from) > \(to)")
        let answers = try contents(to)
        expectEqual(exit, .code(0))
        expectEqual(answers, Line.initializeReply + "\n")
      }
    }
  }

  @Test func noInputIsAnEnd() throws {
    for redirection in ["< /dev/null", "<&-"] {
      let (output, exit) = try shell(redirection)
      expectEqual(output, "")
      expectEqual(exit, .code(0))
    }
  }

  @Test func aFullDeviceIsAFailureThatIsLogged() throws {
    try withFile("full", [Line.initialize]) { path in
      let (output, exit) = try shell("< \(path) > /dev/full")
      expectContains(output, #"cannot write standard output reason="No space left on device (ENOSPC)""#)
      expectEqual(exit, .code(1))
    }
  }

  @Test func anUnreadableInputIsAFailureThatIsLogged() throws {
    let (output, exit) = try shell("< /tmp")
    expectContains(output, #"cannot read standard input reason="Is a directory (EISDIR)""#)
    expectEqual(exit, .code(1))
  }

  @Test func theNullDeviceAndClosedStreamsTakeAll() throws {
    try withFile("null", [Line.initialize, "bad line"]) { path in
      for redirections in ["> /dev/null 2> /dev/null", ">&- 2>&-"] {
        let (_, exit) = try shell("< \(path) \(redirections)")
        expectEqual(exit, .code(0))
      }
      try expectLacks(shell("< \(path) 2>&1 >&-").0, "init_ok")
      let (output, exit) = try shell("< \(path) 2>&-")
      expectEqual(output, Line.initializeReply + "\n")
      expectEqual(exit, .code(0))
    }
  }

  @Test func aReaderThatHasGoneAwayIsAQuietEnd() throws {
    let daemon = try DaemonProcess()
    try expectEqual(daemon.ask(Line.initialize), Line.initializeReply)
    daemon.outputReader?.close()
    // The input stays open: it is the output that ends the daemon. It is written to again and again,
    // for a process that another test is just starting may hold its reading end open for a moment.
    daemon.loop.schedule(every: .milliseconds(1)) { daemon.write(Line.echo(2)) }
    try daemon.run { daemon.child.exit != nil }
    expectEqual(daemon.child.exit, .code(0))
    expectEqual(daemon.log, [])
  }

  @Test func aSlowReaderGetsAllAndTheDaemonsMemoryStaysBounded() throws {
    let daemon = try DaemonProcess()
    _ = try daemon.ask(Line.initialize)
    let status = "/proc/\(daemon.child.id)/status"
    let before = try require(Int(try field("VmHWM", of: status).split(separator: " ")[0]))

    // Nothing is read until the daemon, whose own queue is full, takes no more input.
    daemon.outputReader?.pause()
    let payload = "\"" + String(repeating: "x", count: 10_000) + "\""
    let ids = 2..<3002
    for id in ids { daemon.write(Line.echo(id, payload)) }
    while daemon.input.count > 0 {
      let queued = daemon.input.count
      try daemon.loop.runOnce(maximumWait: .milliseconds(20))
      if daemon.input.count == queued { break }
    }
    expectGreater(daemon.input.count, 20_000_000)
    daemon.outputReader?.resume()
    try daemon.run { daemon.output.count > ids.count }

    let after = try require(Int(try field("VmHWM", of: status).split(separator: " ")[0]))
    expectLess(after - before, 8_000)
    let outcome = try daemon.finish()
    expectEqual(outcome.exit, .code(0))
    expectEqual(outcome.output.dropFirst(), ids.map { Line.echoReply($0, payload) }[...])
  }

  /// Whoever should read them may be a node that waits until this one reads.
  @Test func aFewLongMessagesThatNobodyReadsDoNotStopInput() throws {
    let daemon = try DaemonProcess()
    _ = try daemon.ask(Line.initialize)
    daemon.outputReader?.pause()
    let payload = "\"" + String(repeating: "x", count: 1_000_000) + "\""
    for id in 2..<32 { daemon.write(Line.echo(id, payload)) }
    try daemon.run { daemon.input.count <= 20_000_000 }
    for _ in 0..<500 { try daemon.loop.runOnce(maximumWait: .milliseconds(1)) }
    expectGreater(daemon.input.count, 10_000_000)
    daemon.outputReader?.resume()
    try expectEqual(daemon.finish().output.count, 31)
  }

  @Test func aLogThatNobodyReadsIsDroppedAndCounted() throws {
    let daemon = try DaemonProcess()
    daemon.logReader?.pause()
    let count = 20_000
    for _ in 0..<count { daemon.write("no message") }
    // The answer comes although nobody reads the log.
    try expectEqual(daemon.ask(Line.initialize), Line.initializeReply)
    daemon.logReader?.resume()
    // A daemon that exits waits only three seconds for the reader of its log.
    try daemon.run { daemon.log.last?.hasPrefix("warning - - dropped ") == true }
    let outcome = try daemon.finish()
    expectEqual(outcome.exit, .code(0))
    let notices = outcome.log.filter { $0.hasPrefix("warning - - dropped ") }
    expectEqual(notices.count, 1)
    let notice = try require(notices.first)
    let dropped = try require(Int(notice.split(separator: " ")[4]))
    expectEqual(dropped + outcome.log.count - notices.count, count)
  }
}
