import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

extension ProgramTests {
  /// What the programs of a service see. All of it holds with and without root.
  @Suite(.needsNamespaces) struct ServiceRootTests {
    /// An image with a few of the machine's programs, users of its own, and absolute links.
    private static let image = """
      chmod 700 .; mkdir -p bin etc run var/lib/app
      for name in sh cat ls id mkdir mv sync; do
        file=$(PATH=/usr/bin:/bin which $name); cp $file bin
        ldd $file | grep -o '/[^ ]*' >> libraries
      done
      cp --parents $(sort -u libraries) .
      printf 'root:x:0:0::/root:/bin/sh\\napp:x:1000:1001::/home/app:/bin/sh\\n' > etc/passwd
      printf 'root:x:0:\\napp:x:1001:\\nlogs:x:7:other,app\\n' > etc/group
      ln -s /run var/run; ln -s /var/lib/app state; ln -s /nowhere etc/hosts
      echo first > var/lib/app/seed; chmod 750 var/lib/app; chown -R 1000 var/lib/app 2>/dev/null || true
      """

    @Test func whatAServiceWritesIsItsOwnAndSurvivesAKill() throws {
      let machine = try FilledFolder(by: "echo old > file; echo old > gone")
      let run = ServiceRun([.shell("a"), .shell("b")])
      let show = "cd '\(machine.path)'; cat *; cat /new /var/lib/new"
      run.run("cd '\(machine.path)'; echo a > file; rm gone; echo b > /new; echo c > /var/lib/new")
      run.restart()
      expectEqual(run.run(show), "a|b|c")
      expectEqual(run.run(show + " 2>/dev/null", on: 1), "old|old")
      expectEqual([machine.text("file"), machine.text("gone")], ["old\n", "old\n"])
      expectEqual(FileManager.default.contents(atPath: run.folder + "/a/files/new"), Data("b\n".utf8))
      expectEqual(run.run("test -e \(run.folder) || echo hidden"), "hidden")
      run.run("mkdir -p /locked/in; chmod 0 /locked/in /locked")
      run.host.end()
      try FileSystem.removeTree(run.folder)
    }

    @Test func aServiceHasDevicesAndCannotChangeTheKernel() {
      let run = ServiceRun([.shell(user: "nobody")])
      expectEqual(
        run.run("echo $(ls /dev)"), "fd full null ptmx pts random shm stderr stdin stdout tty urandom zero")
      expectEqual(
        run.run("echo a > /dev/stdout; echo b > /dev/.eddy-output/x; cat /dev/.eddy-output/x"), "a|b")
      expectEqual(run.run("echo c > /dev/stderr"), "c")
      expectEqual(run.run("cat /proc/1/comm; xargs -0 < /proc/1/cmdline"), "init|init")
      expectEqual(run.run("grep -c '^550000000000-.*eddy-clocks' /proc/self/maps"), "1")
      expectEqual(
        run.run(
          "touch -c /proc/sys /sys /dev/null 2>&1 | grep -c Read-only"), "3")
    }

    @Test func aListingHasTheNumberOfAMountedFile() throws {
      let project = try FilledFolder(by: "mkdir -p in/d; touch in/d/a in/d/b over; sleep 0.02")
      let over = ServiceFiles.Mount(.path(project.path + "/over"), at: "/in/d/b", isReadOnly: true)
      let run = ServiceRun([
        .shell("a", .init(.path(project.path + "/in"), at: "/in", isReadOnly: true), over)
      ])
      let script = "import os; print(*[e.inode() == e.stat().st_ino for e in os.scandir()])"
      expectEqual(run.run("cd /in/d; /usr/bin/python3 -Sc '\(script)'"), "True True")
    }

    @Test func mountedFilesAreCopiesThatServicesShare() throws {
      let project = try FilledFolder(by: "mkdir in; echo old > in/file; echo old > single; echo old > fixed")
      let single = ServiceFiles.Mount(.path(project.path + "/single"), at: "/etc/app/single")
      let fixed = ServiceFiles.Mount(.path(project.path + "/fixed"), at: "/fixed", isReadOnly: true)
      let run = ServiceRun([
        .shell("a", .init(.path(project.path + "/in"), at: "/srv/in"), single, fixed),
        .shell(
          "b", .init(.path(project.path + "/in"), at: "/in", isReadOnly: true),
          .init(.memory, at: "/in/made"), single),
      ])
      expectContains(run.run("echo a > /srv/in/file; echo b > /etc/app/single; echo c > /fixed"), "Read-only")
      expectEqual(run.run("echo c > /in/made/x; cat /in/file /etc/app/single /in/made/x", on: 1), "a|b|c")
      expectContains(run.run("echo d > /in/file", on: 1), "Read-only")
      expectEqual(["in/file", "single", "fixed"].map(project.text), ["old\n", "old\n", "old\n"])
      try expectEqual(FileSystem.entries(of: project.path + "/in"), ["file"])
    }

    @Test func memoryIsEmptyAtEachStart() {
      let run = ServiceRun([.shell("a", .init(.memory, at: "/tmp"), .init(.volume("v"), at: "/tmp/in/v"))])
      run.run("touch /tmp/a /tmp/in/b /tmp/in/v/c /dev/shm/d /dev/.eddy-output/e")
      run.restart()
      expectEqual(
        run.run("find /dev/.eddy-output/ /tmp /dev/shm -type f -name '?'"), "/dev/.eddy-output/e|/tmp/in/v/c")
    }

    @Test func anImageHasItsOwnUsersAndLinks() throws {
      let image = try FilledFolder(by: Self.image)
      var services: [ServiceDefinition] = [
        .shell("a", user: "app", .init(.volume("v"), at: "/state"), .init(.memory, at: "/var/run/app")),
        .shell("b", user: "4000:logs", .init(.volume("v"), at: "/v", isReadOnly: true)),
      ]
      for index in services.indices { services[index].files.image = image.path }
      services[0].program.workingDirectory = "/var/run/work"
      let run = ServiceRun(services)
      expectEqual(
        run.run("id -un; id -g; echo $HOME; pwd -P; umask; ls /run"),
        "app|1001|/home/app|/run/work|0022|app|work")
      expectEqual(run.run("id -G"), ServiceRun.isRoot ? "1001 7" : "1001")
      expectPrefix(

        run.run("cat /var/lib/app/seed; echo second > /state/seed; ls -ld /var/lib/app"),
        "first|drwxr-x--- 2 app")
      expectEqual(
        run.run("id -u; id -gn; echo $HOME; cat /etc/hostname; echo > /tmp/x", on: 1), "4000|logs|/|b")
      expectSuffix(run.run("cat /etc/hosts"), "localhost|10.0.0.1 a")
      expectEqual(
        FileManager.default.contents(atPath: run.folder + "/a/volumes/state/seed"), Data("second\n".utf8))
      expectEqual(image.text("var/lib/app/seed"), "first\n")
    }

    @Test func anEntrypointDropsFromRoot() {
      let run = ServiceRun([
        .shell("a", .init(.volume("v"), at: "/data")), .shell("b", .init(.volume("v"), at: "/v")),
      ])
      let drop = "setpriv --reuid=daemon --regid=daemon --clear-groups --bounding-set=-all --inh-caps=-all"
      expectEqual(run.run("id -un; chown daemon /data; exec \(drop) sh"), "root")
      expectEqual(run.run("id -un; id -gn; stat -c %U /data; echo a > /data/x"), "daemon|daemon|daemon")
      expectEqual(run.run("setpriv --reuid=0 true 2>/dev/null || echo refused"), "refused")
      expectEqual(run.run("cat /v/x", on: 1), "a")
    }

    /// The C library tells each thread by a signal, as Go does for gosu.
    @Test(.needs("/usr/bin/python3"))
    func allThreadsOfAProcessChangeTheirUser() {
      let program = """
        import os, threading, time; \
        show = lambda: (time.sleep(0.5), os.write(1, b"%d\\n" % os.getuid())); \
        [threading.Thread(target=show).start() for _ in range(3)]; \
        time.sleep(0.1); os.setuid(7); print(time.time() % 1 < 0.2, flush=True)
        """
      expectEqual(ServiceRun([.shell()]).run("\(DiskRun.interpreter) -ISc '\(program)'"), "True|7|7|7")
    }

    @Test(.needs("/usr/bin/python3"))
    func servicesAreReachedByNamesAndFixedAddresses() {
      var services: [ServiceDefinition] = [.shell("a"), .shell("b"), .shell("c")]
      (services[0].host.name, services[1].host.address) = ("first", 172 << 24 | 20 << 16 | 2)
      (services[1].host.aliases, services[2].host.aliases) = (["db"], ["db"])
      let run = ServiceRun(services)
      func python(_ text: String) -> String { "\(DiskRun.interpreter) -ISc 'from socket import *; \(text)'" }
      expectEqual(run.run("hostname; hostname -i; hostname -I"), "first|172.20.0.3|172.20.0.3 fd00::1 ")
      run.run(python(#"print(create_server(("172.20.0.2", 80)).accept()[1][0])"#), on: 1)
      let client =
        #"print(*sorted(gethostbyname_ex("db")[2]), create_connection(("b", 80)).getpeername()[0])"#
      expectEqual(run.run(python(client)), "172.20.0.2 172.20.0.4 172.20.0.2")
      expectEqual(run.lines[1], ["172.20.0.3"])
    }

    @Test func aLossOfPowerTakesWhatIsUnsyncedInVolumes() throws {
      let image = try FilledFolder(by: Self.image)
      var service = ServiceDefinition.shell("a", .init(.volume("v"), at: "/var/lib/app"))
      service.files.image = image.path
      let run = ServiceRun([service], disks: DiskConditions(isStrict: true))
      run.host.beginDiskFaults()
      run.run(
        "echo kept > /state/kept; sync /state/kept /state; echo lost >> /state/seed; mv /state/kept /state/moved"
      )
      run.run("echo layer > /etc/group; sync /etc/group; echo new > /new; mv /new /state/new")
      run.restart(by: .cutPower)
      expectEqual(run.run("ls /state/; cat /state/* /etc/group"), "kept|seed|kept|first|layer")
      var lost: [String] = []
      for case .loss(let changes, _) in run.events.map(\.kind) { lost += changes.map(\.file) }
      expectEqual(Set(lost), ["/var/lib/app/seed", "/var/lib/app/moved", "/var/lib/app/new"])
      expectEqual(run.host.diskActivity(of: 0).missedMount, 1)
    }

    @Test func twoRunsSeeTheSameMounts() {
      let seen = (0..<2).map { _ in
        ServiceRun([.shell("a", .init(.volume("v"), at: "/data"))]).run(
          "cat /proc/mounts /proc/self/mountinfo")
      }
      expectEqual(seen[0], seen[1])
      expectContains(seen[0], "/dev/sda1 / ext4")
    }

    @Test(
      arguments: [
        ("nothing", nil, "cannot find the program nothing"),
        ("sh", "nemo", "the user nemo is not in"),
        ("sh", "root:none", "the group none is not in"), ("/x/none", nil, "/x/none does not exist"),
        ("/x/plain", nil, "/x/plain is not executable"),
        ("/x/lacks", nil, "cannot find /bin/none, the interpreter"),
        ("/x/dos", nil, "CRLF"), ("/x", nil, "is a directory"),
      ] as [(String, String?, String)])
    func aProgramThatCannotStartIsExplained(program: String, user: String?, words: String) throws {
      let folder = try FilledFolder(
        by: #"echo > plain; echo '#!/bin/none -e' > lacks; printf '#!/bin/sh\r\n' > dos; chmod +x lacks dos"#)
      var service = ServiceDefinition.shell(user: user, .init(.path(folder.path), at: "/x"))
      service.program.arguments = [program]
      expectContains("\(ServiceRun([service]).failure as Any)", words)
    }

    @Test func aMountThatCannotBeMadeIsExplained() {
      let failures = [("/no/such", "/x"), ("/etc/passwd", "/usr")].map {
        "\(ServiceRun([.shell("a", .init(.path($0), at: $1))]).failure as Any)"
      }
      expectContains(failures[0], "/no/such cannot be mounted at /x: No such file")
      expectContains(failures[1], "the mount point is already a directory")
    }

    static let asNobody = ["/usr/bin/setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
    static let tests = (try? FileSystem.realPath("/proc/self/exe")) ?? ""
  }
}
