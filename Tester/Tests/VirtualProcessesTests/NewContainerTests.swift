import EddyHistory
import EddyRun
import EddyServices
import EddyTiming
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

extension ProgramTests {
  @Suite(.needsNamespaces) struct NewContainerTests {
    private func recreate(in run: ServiceRun) {
      run.host.setVersion(0, of: 0)
      run.host.setEndpoint(.attachedAtNewAddress, of: 0)
      run.restart()
    }

    @Test func `a new container keeps only its volumes`() {
      let run = ServiceRun([.shell("a", ServiceFiles.Mount(.volume("v"), at: "/srv/state"))])
      run.run("echo layer > /etc/note; echo volume > /srv/state/note; chmod 700 /srv/state")
      recreate(in: run)
      expectEqual(run.run("cat /etc/note /srv/state/note 2>/dev/null; stat -c %a /srv/state"), "volume|700")
    }

    @Test func `names lead to the new address, and the old one is unreachable`() {
      var service = ServiceDefinition.shell()
      service.host.qualifiedNames = ["a.lan"]
      let run = ServiceRun([service, .shell("b")])
      let lookup = "getent hosts a a.lan | cut -d' ' -f1"
      expectEqual(run.run(lookup, on: 1), "10.0.0.1|10.0.0.1")
      recreate(in: run)
      expectEqual(run.run(lookup, on: 1), "10.0.0.3|10.0.0.3")
      expectContains(run.run("bash -c ': </dev/tcp/a/1'", on: 1), "Connection refused")
      expectEqual(run.run("bash -c ': </dev/tcp/10.0.0.1/1'", on: 1), "")
      run.wait(.seconds(3))
      expectContains(run.lines[1].last, "No route to host")
    }

    @Test(.needs("/usr/bin/python3"), arguments: [true, false])
    func `a removed container closes its connections, even if its address moves`(moves: Bool) {
      let run = ServiceRun([.shell("a"), .shell("b"), .shell("c")])
      let server = #"from socket import *; create_server(("", 80)).accept()[0].recv(1)"#
      run.run("\(DiskRun.interpreter) -ISc '\(server)'")
      expectEqual(run.run("bash -c 'cat </dev/tcp/a/80; echo closed'", on: 2), "")
      expectTrue(run.host.hasAcceptedConnection(0))
      expectTrue(!run.host.hasAcceptedConnection(2))
      run.host.carryOut(.kill, on: 0, at: .zero)
      run.host.setEndpoint(.removed, of: 0)
      if moves {
        run.host.setEndpoint(.removed, of: 1)
        run.host.setEndpoint(.attached, of: 1)
        run.host.setVersion(0, of: 1)
        run.restart(1)
      }
      run.wait(.seconds(1))
      expectEqual(run.lines[2], ["closed"])
      run.run("bash -c ': </dev/tcp/10.0.0.1/80'", on: 2)
      run.wait(.seconds(3))
      expectContains(run.lines[2].last, moves ? "Connection refused" : "No route to host")
    }

    @Test func `a volume is wiped and filled before any of its services starts`() throws {
      let covered = try FilledFolder(by: "echo image > note")
      var owner = ServiceDefinition.shell("a", ServiceFiles.Mount(.volume("v"), at: covered.path))
      owner.program.arguments = ["sh", "-c", "echo start >> '\(covered.path)/note'; exec sh"]
      var reader = ServiceDefinition.shell("b", ServiceFiles.Mount(.volume("v"), at: "/srv/state"))
      reader.files.mounts[0].isReadOnly = true
      let run = ServiceRun([owner, reader], disks: DiskConditions())
      for node in 0..<2 { run.host.carryOut(.kill, on: node, at: .zero) }
      run.wait(.zero)
      run.host.wipe(volumes: ["v"], of: 1)
      for node in [1, 0] {
        run.host.setVersion(0, of: node)
        run.host.carryOut(.start, on: node, at: .zero)
      }
      run.wait(.seconds(1))
      expectEqual(run.run("cat /srv/state/note", on: 1), "image|start")
      expectEqual(covered.text("note"), "image\n")
    }

    @Test func `a static address stays across versions`() {
      var service = ServiceDefinition.shell()
      service.host.address = 0x0A01_0203
      service.previous = PreviousVersion(program: service.program)
      service.program.environment = ["VERSION=new"]
      let run = ServiceRun([service])
      let line = "echo ${VERSION:-old} $(getent hosts a)"
      expectEqual(run.run(line), "old 10.1.2.3 a")
      run.host.setVersion(1, of: 0)
      run.host.setEndpoint(.attachedAtNewAddress, of: 0)
      run.restart()
      expectEqual(run.run(line), "new 10.1.2.3 a")
    }

    @Test(arguments: [true, false]) func `a wipe empties the declared volumes, or else all`(isDeclared: Bool)
    {
      var service = ServiceDefinition.shell(
        "a", ServiceFiles.Mount(.volume("v"), at: "/srv/state"),
        ServiceFiles.Mount(.volume("w"), at: "/srv/state/in"))
      if isDeclared { service.disposableVolumes = ["v"] }
      let run = ServiceRun([service], disks: DiskConditions())
      run.run("echo outer > /srv/state/note; echo inner > /srv/state/in/note")
      run.restart(by: .wipe)
      let text = run.run("echo new >> /srv/state/note; cat /srv/state/note /srv/state/in/note 2>/dev/null")
      expectEqual(text, isDeclared ? "new|inner" : "new")
    }
  }
}
