import EddyEventLoop
import TestSupport
import Testing

/// Signals that interrupt a thread in a system call, sent to that very thread by another.
@Suite(.threaded, .serialized) struct InterruptionTests {
  @Test func aReadGoesOnAfterASignal() throws {
    let pipe = try TestPipe()
    let interrupter = Interrupter { try! pipe.write("x") }
    #expect(try pipe.read() == "x")
    interrupter.join()
  }

  @Test func aTurnEndsAtASignalAndTheLoopGoesOn() throws {
    let loop = try EventLoop()
    let pipe = try TestPipe()
    var text: String?
    try loop.add(pipe.reading, interest: .readable) { _ in
      text = try! pipe.read()
      loop.stop()
    }
    let interrupter = Interrupter { try! pipe.write("x") }
    try loop.run()
    #expect(text == "x")
    interrupter.join()
  }
}
