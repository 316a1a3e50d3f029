import TesterSupport
import Testing

@testable import CommandLineTests

extension SecondStartTests {
  @Suite(.long) struct Long {
    private let tests = SecondStartTests()

    @Test func `a seed has one run alone, in a sweep and in its replays`() throws {
      // Only some seeds make the call, so a need that outlives its seed would show.
      let project = try tests.makeProject(
        """
        c=eddy; (( $(od -An -N1 -tu1 /dev/urandom) % 2 )) || exit 0
        $c-ctl up -d spare; $c-ctl fault power-loss db; $c-ctl heal; sleep 1
        """)
      let simulate = "\(tests.simulate) --swarm --skip-sites all --time-limit 3"
      try project.shell("\(simulate) --seeds 1..6 --jobs 1 --findings found")
      let found = try project.text(of: "found")
      var needy = 0
      for seed in 1...6 {
        let alone = try project.shell("\(simulate) --seed \(seed)").text
        let command = try require(tests.lines(with: "replay: ", in: alone).first).dropFirst("replay: ".count)
        expectContains(found, "\"\(command)\"", "\(command) \(found)")
        guard alone.contains("Starting again") else { continue }
        needy += 1
        let again = try project.shell("eddy replay; \(command)").text
        let digests = tests.lines(with: "digest:", in: alone + again)
        expectEqual(digests.count, 3, "\(again)")
        expectEqual(Set(digests).count, 1, "\(again)")
        expectLacks(again, "Starting again")
      }
      expectContains((1...5), needy)
    }

    @Test func `replays and findings files notice a change of an inactive service`() throws {
      let project = try tests.makeProject("c=eddy; $c-ctl up -d spare")
      let sweep = "\(tests.simulate) --seeds 1..2 --jobs 1 --findings found"
      try project.shell("\(sweep); \(tests.simulate); echo '# changed' >> spare")
      let replay = try project.shell("eddy replay").text
      expectContains(replay, "differs: the file ./spare has changed")
      let resumed = try project.shell(sweep)
      expectNotEqual(resumed.code, 0, "\(resumed.text)")
      expectContains(resumed.text, "./spare")
    }

    @Test func `a stored run can have inactive services without the flag`() throws {
      let project = try tests.makeProject("sleep 2")
      try project.shell("\(tests.simulate) --ctl-needs profiles")
      let options = try project.text(of: "store/latest/options.json")
      expectContains(options, "\"ctl-needs\"")
      try project.write("store/latest/options.json", options.replacing("\"ctl-needs\"", with: "\"unknown\""))
      let text = try project.shell("eddy replay").text
      expectContains(text, "--ctl-needs profiles")
      expectLacks(text, "differs")
    }
  }
}
