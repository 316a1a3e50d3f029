import Foundation
import TesterSupport
import Testing

/// Swarms that crash a program at its sites, with the bugs of saving.py.
@Suite(.threaded, .needsPtrace) struct SiteSweepTests {
  let folder: ProjectFolder

  init() throws {
    folder = try ProjectFolder(services: "")
    let node: String = TestPath.root.path + "/Tester/Tests/CommandLineTests/Nodes/saving.py"
    try folder.shell("rm compose.yaml; cp '\(node)' .")
  }

  func simulate(_ flags: String, bug: String = "") throws -> (code: Int32, text: String) {
    try folder.eddy(
      "simulate -w g-set --bin ./saving.py --node-count 1 --rate 10 --time-limit 1 \(flags) -- {dir} \(bug)")
  }

  @Test func theListHasAKillAndAPowerLossAfterEachCall() throws {
    let (code, text) = try simulate("--swarm --list-faults", bug: "unlink")
    expectEqual(code, 0, "\(text)")
    for crash in ["kill", "power-loss"] {
      #expect(
        text.contains(try Regex("\n\\d+ +on unlink#\\d+ of set in n0: \(crash) it for 0.01\n")), "\(text)")
    }
    expectContains(text, " of . in n0: ")
  }

  @Test func aFileHasOneNameHoweverTheProgramSpellsIt() throws {
    try folder.shell(
      "sed -i 's|^os.chdir(.*|&; os.makedirs(\"sub\", exist_ok=True); os.chdir(\"sub\")|' saving.py")
    let text: String = try simulate("--swarm --list-faults").text
    expectContains(text, " of sub/set.new to sub/set ")
    expectLacks(text, " of set")
  }

  @Test(arguments: [
    "log = os.open('.', os.O_TMPFILE | os.O_RDWR); os.link(f'/proc/self/fd/{log}', 'log', src_dir_fd=log)",
    "log = os.open('new', os.O_CREAT | os.O_RDWR); os.link('new', 'log'); os.unlink('new')",
  ])
  func aFileThatLinkHasNamedHasSites(opening: String) throws {
    let node = """
      #!/usr/bin/python3 -S
      import json, mmap, os, sys
      os.chdir(sys.argv[1])
      if os.path.exists('log'): os.unlink('log')
      \(opening)
      os.write(log, b'0')
      mapping, values = mmap.mmap(log, 1), []
      for line in sys.stdin:
          message = json.loads(line)
          body = message['body']
          reply = {'type': body['type'] + '_ok', 'in_reply_to': body['msg_id']}
          if body['type'] == 'add': os.write(log, b'1'); os.fsync(log); mapping.flush(); values.append(body['element'])
          if body['type'] == 'read': reply['value'] = values
          print(json.dumps({'src': message['dest'], 'dest': message['src'], 'body': reply}), flush=True)
      """
    try folder.shell("cat > saving.py <<'END'\n\(node)\nEND")
    let text: String = try simulate("--swarm --list-faults").text
    for call in ["write", "fsync", "msync"] {
      #expect(text.contains(try Regex("on \(call)#\\d+ of log[^:]* in n0: power-loss it")), "\(text)")
    }
  }

  @Test(arguments: [
    ("--list-faults", 254, "requires --suite or --swarm"), ("--skip-sites all", 254, "requires --swarm"),
    ("--swarm --nemesis kill --list-faults", 0, "no sites: --nemesis chooses its faults"),
    (
      "--fault 'on unlink of nothing: kill it for 1'", 2,
      "there was no unlink of nothing before the time limit"
    ),
  ])
  func aRunWithoutSitesSaysWhy(flags: String, expected: Int32, message: String) throws {
    let (code, text) = try simulate(flags)
    expectEqual(code, expected, "\(text)")
    expectContains(text, message)
  }
}
