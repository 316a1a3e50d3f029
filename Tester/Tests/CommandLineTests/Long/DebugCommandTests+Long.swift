import TesterSupport
import Testing

@testable import CommandLineTests

extension DebugCommandTests {
  @Suite(.long) struct Long {
    private let suite = DebugCommandTests()

    @Test(.needs("cc"), .needs("gdb"))
    func `stacks and a core file show the crash`() throws {
      let project = try suite.makeRun()
      let stacks = try project.eddy("debug --stacks")
      expectEqual(stacks.code, 0, "\(stacks.text)")
      expectContains(stacks.text, "withdraw (account=0x0, amount=4242)")
      expectContains(stacks.text, "in idle (")
      expectContains(stacks.text, "blocked in clock_nanosleep")
      let core = try project.shell(
        #"eval "$(eddy debug --core bank.core 2>&1 | grep '^  gdb') -batch -ex 'print amount'""#)
      expectContains(core.text, "SIGSEGV")
      expectContains(core.text, "$1 = 4242")
    }

    @Test(.needs("cc"), .needs("gdb"))
    func `debugging works without root`() throws {
      let user = #"$([ $UID != 0 ] || echo setpriv --reuid 4321 --regid 4321 --clear-groups)"#
      let project = try suite.makeRun(eddy: #"cp "$(type -P eddy)" .; chmod 777 .; \#(user) ./eddy"#)
      let (code, text) = try project.shell("\(user) ./eddy debug --stacks --core core -- cat /data/count")
      expectEqual(code, 0, "\(text)")
      expectContains(text, "amount=4242")
      expectContains(text, "count=3")
    }

    @Test(
      arguments: [
        (
          "singleton_driver_parent",
          "sleep 1; echo early > /tmp/step; sleep 50 & sleep 0.1; kill $!; wait; echo late > /tmp/step; kill $$; sleep 9"
        ),
        ("singleton_driver_status_404", "sleep 1; echo late > /tmp/step; kill -SEGV $$"),
        (
          "singleton_driver_check",
          "sleep 1; trap '' TERM; echo early > /tmp/step; kill $$; echo late > /tmp/step; trap - TERM; kill $$; sleep 9"
        ),
      ])
    func `a test command stops at the signal that ends it`(name: String, script: String) throws {
      let project = try ProjectFolder(services: "client: {command: sleep infinity}", commands: [name: script])
      try requireEqual(project.simulate("").code, 1)
      let (code, text) = try project.eddy("debug -- cat /tmp/step")
      expectEqual(code, 0, "\(text)")
      expectSuffix(text, "late\n")
    }

    @Test(.needs("cc")) func `a service is found by its name after the project has changed`() throws {
      let project = try suite.makeRun()
      try project.write(
        "compose.yaml",
        "services:\n  aaa: {command: sleep 9}\n  zzz: {command: sleep 9}\n  idle: {command: sleep 9}\n")
      try expectSuffix(project.eddy("debug --at 1 --node idle -- uname -n").text, "\nidle\n")
      let gone = try project.eddy("debug")
      expectEqual(gone.code, 254, "\(gone.text)")
      expectContains(gone.text, "no longer has the service bank")
    }

    @Test(.needs("cc")) func `a wrong time, node, process or path is a usage error`() throws {
      let project = try suite.makeRun()
      let errors = [
        ("--at 99 --node bank", "the run lasts from 0.000 s to 4.000 s"),
        ("--at -1 --node bank", "has no time -1"),
        ("--at soon", "or 'failure'"), ("--at 1 --node db", "no service db"),
        ("--at 1", "--node: bank or idle"),
        ("--core bank.c", "is not a core file"), ("--core none/core", "does not exist"),
        ("--core store/latest/core", "is inside the stored run"),
        ("--stacks --process none", "has no process none"), ("-- no-such-program", "cannot find the program"),
      ]
      for (flags, message) in errors {
        let (code, text) = try project.eddy("debug \(flags)")
        expectEqual(code, 254, "\(flags): \(text)")
        expectContains(text, message, "\(flags): \(text)")
      }
    }

    @Test(.needs("cc"), arguments: [[("0.5", 0), ("2", 2), ("1999ms", 1), ("failure", 3)]])
    func `a command sees the files of its time, in an image without a shell`(counts: [(String, Int)]) throws {
      try suite.`a command sees the files of its time, in an image without a shell`(counts: counts)
    }

    @Test func `exec runs inside the simulation, with the network`() throws {
      let project = try suite.expectExecToReachAServer()
      try expectContains(project.eddy("replay").text, "The replay matches")
      for wrong in ["1:db:true", "soon:client:true", "1:client:"] {
        try expectEqual(project.eddy("simulate compose.yaml --exec '\(wrong)'").code, 254)
      }
    }
  }
}
