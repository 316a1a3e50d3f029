import TesterSupport
import Testing

@testable import CommandLineTests

extension WaitTests {
  @Suite(.long) struct Long {
    private let suite = WaitTests()

    @Test(arguments: [
      (
        "s.setsockopt(1, 9, 1); e = select.epoll(); e.register(s, 1); e.poll()", WaitTests.powerLoss,
        "is polling its connection to db:80", "with keepalive after 7"
      ),
      (
        "select.select([s], [], [])", "", "has sent nothing since",
        "the last request on it was `hello` (message"
      ),
      (
        "s.sendall(bytes(2000000))", "", "has been writing to its connection to db:80",
        "has not read its data"
      ),
      (
        "os.fork(); f = open('/tmp/l', 'w'); fcntl.flock(f, 2); time.sleep(99)", "", "a lock on `/tmp/l`",
        "of app holds a lock"
      ),
    ])
    func aFailureSaysWhoWaits(python: String, flags: String, first: String, second: String) throws {
      try suite.aFailureSaysWhoWaits(python: python, flags: flags, first: first, second: second)
    }
  }
}
