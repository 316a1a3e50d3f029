import TesterSupport
import Testing

@testable import CommandLineTests

extension BusyProgramTests {
  @Suite(.long) struct Long {
    private let suite = BusyProgramTests()

    @Test(.needs("cc")) func `a print does not change which seeds fail with a random schedule`() throws {
      let source = #"""
        #include <poll.h>
        #include <pthread.h>
        #include <stdio.h>
        #include <unistd.h>
        static volatile int counter, verbose;
        static void *increment(void *unused) {
          sleep(1);
          for (int i = 0; i < 2; i++) {
            if (verbose) fputs("incrementing\n", stderr);
            int before = counter;
            poll(NULL, 0, 0);
            counter = before + 1;
          }
          return NULL;
        }
        int main(int count, char **arguments) {
          verbose = arguments[1][0] == '1';
          sleep(1);
          pthread_t threads[2];
          for (int i = 0; i < 2; i++) pthread_create(&threads[i], NULL, increment, NULL);
          for (int i = 0; i < 2; i++) pthread_join(threads[i], NULL);
          return counter != 4;
        }
        """#
      let project = try ProjectFolder(services: "app: {command: [/p/race, '${VERBOSE}'], volumes: ['.:/p']}")
      try project.write("race.c", source)
      let build = try project.shell("cc -pthread -o race race.c")
      try requireEqual(build.code, 0, "\(build.text)")

      func failingSeeds(verbose: Int) throws -> Set<String> {
        let (code, text) = try project.shell(
          "VERBOSE=\(verbose) eddy simulate . --random-schedule --seeds 1..20")
        expectEqual(code, 1, "\(text)")
        var seeds: Set<String> = []
        for line in text.split(separator: "\n") where line.hasPrefix("seed ") {
          seeds.insert(String(line.prefix { $0 != ":" }))
        }
        return seeds
      }
      let quiet = try failingSeeds(verbose: 0)
      let verbose = try failingSeeds(verbose: 1)
      expectTrue(!quiet.isEmpty, "\(quiet)")
      expectLess(quiet.count, 20, "\(quiet)")
      expectEqual(quiet, verbose)
    }

    @Test func `a shell loop over 50000 lines ends within its timeout`() throws {
      let script = #"""
        seq 50000 > /tmp/lines
        timeout 10 sh -c 'n=0; while read line; do n=$((n + 1)); done; test $n = 50000' < /tmp/lines
        echo done
        """#
      try suite.expectDone(script, in: suite.makeProject())
    }

    @Test func `a loop that only logs lets virtual time pass`() throws {
      let project = try ProjectFolder(
        services: """
          loop: {command: [bash, /p/script], volumes: ['.:/p:ro', 'data:/data']}
          app: {command: sleep 0.03}
          """)
      try project.write("script", "while :; do echo $((++count)); done")
      let (code, text) = try project.shell("timeout \(hangLimit) eddy simulate . --until app --disk")
      expectEqual(code, 0, "\(text)")
      let counts = try project.lines("node-logs/loop.log").compactMap {
        Int($0.split(separator: " ").last ?? "")
      }
      expectContains((1_000..<150_000), counts.max() ?? 0)
    }

    @Test func `a retry loop on loopback reaches its deadline`() throws {
      let script = #"""
        python3 -S - <<'END'
        import os, socket, time
        listener = socket.create_server(("127.0.0.1", 0))
        if os.fork() == 0:
            connection = listener.accept()[0]
            while connection.recv(1):
                connection.send(b"n")
            os._exit(0)
        with socket.create_connection(listener.getsockname()) as connection:
            deadline = time.monotonic() + 0.05
            while time.monotonic() < deadline:
                connection.send(b"?")
                assert connection.recv(1) == b"n"
        os.wait()
        print("done")
        END
        """#
      try suite.expectDone(script, in: suite.makeProject())
    }
  }
}
