import TesterSupport
import Testing

@testable import CommandLineTests

extension HostIsolationTests {
  /// Builds an image from the host's programs and their libraries.
  private static let makeImage = #"""
    mkdir -p root/tmp
    for name in bash cat date ls nproc sleep stat uname; do
      program=$(type -P $name)
      install -D $program root/bin/$name
      for library in $(ldd $program | grep -o '/[^ ]*'); do install -D $library root$library; done
    done
    tar -cf small.tar --owner=0 --group=0 -C root .
    """#

  @Suite(.long) struct Long {
    private let suite = HostIsolationTests()

    @Test(
      arguments: [
        "loadavg", "stat", "meminfo", "cpuinfo", "mounts", "self/status", "self/stat",
      ])
    func `a file in proc is identical in two runs`(name: String) throws {
      try suite.`a file in proc is identical in two runs`(name: name)
    }

    @Test(arguments: ["/data", "/tmp"])
    func `file timestamps follow the virtual clock`(directory: String) throws {
      // Prints each timestamp in whole minutes since the start, or "none" if the file system does not record it.
      let script = #"""
        start=$(date -u -d 2026-01-01 +%s)
        show() {
          local minutes=()
          for time in $(stat -c "$2" "$3"); do
            if test $time = 0; then minutes+=(none); else minutes+=($(((time - start + 30) / 60))); fi
          done
          (IFS=,; echo "$1=${minutes[*]}")
        }
        mkdir work
        sleep 60; echo one > work/file; show created '%Y %Z' work/file
        sleep 60; echo two >> work/file; show appended '%Y %Z' work/file
        sleep 60; touch work/file; show touched '%Y %Z' work/file
        sleep 60; mv work/file work/renamed; show directory '%Y %Z' work; show renamed %Y work/renamed
        sleep 60; touch -d '2025-12-31 23:58:30 UTC' work/renamed; show explicit '%Y %Z' work/renamed
        show birth %W work/renamed
        """#
      let project = try suite.makeProject("cd \(directory)\n" + script)
      let log = try suite.run(project, "--time-limit 600")
      expectEqual(suite.values("created", in: log), ["1,1"])
      expectEqual(suite.values("appended", in: log), ["2,2"])
      expectEqual(suite.values("touched", in: log), ["3,3"])
      expectEqual(suite.values("directory", in: log), ["4,4"])
      expectEqual(suite.values("renamed", in: log), ["3"])
      expectEqual(suite.values("explicit", in: log), ["-1,5"])
      let birth = suite.values("birth", in: log)
      expectContains([["1"], ["none"]], birth)
    }

    @Test func `inode and device numbers are the same in every run`() throws {
      let script = #"""
        cd /data
        for name in a b c; do touch $name /tmp/$name; done
        rm b
        mkdir d
        ln a link
        stat -c '%n=%d:%i' . a link c d /tmp/a /proc /etc/passwd
        find . -printf 'found=%p:%i\n'
        python3 -Sc 'import os; print("listed=" + str(all(e.inode() == e.stat().st_ino for e in [*os.scandir(), *os.scandir("/etc"), *os.scandir(os.path.dirname(os.__file__))] if e.is_file(follow_symlinks=False))))'
        (echo x >> /dev/stdout) >> a
        stat -c again=%d:%i a
        """#
      let project = try suite.makeProject(script)
      let first = try suite.run(project)
      // These files take the inodes that the first run has freed.
      try project.shell("mkdir filler; cd filler; touch {1..200}")
      try expectEqual(suite.run(project), first)
      expectEqual(suite.values("a", in: first), suite.values("link", in: first))
      expectNotEqual(suite.values("a", in: first), suite.values("c", in: first))
      expectEqual(suite.values("listed", in: first), ["True"])
      expectEqual(suite.values("again", in: first), suite.values("a", in: first))
      let devices = (suite.values(".", in: first) + suite.values("/proc", in: first)).map {
        $0.prefix { $0 != ":" }
      }
      expectEqual(Set(devices).count, 2, "\(first)")
    }

    @Test func `a seed of an image gives the same run whatever the host's settings and the user are`()
      throws
    {
      let script = #"""
        echo "$RANDOM $TZ $LANG $PWD $HOSTNAME $UID"
        date; nproc; uname -a
        cat /proc/sys/kernel/random/uuid /proc/uptime /proc/mounts
        sleep 0.$RANDOM
        echo data > /data/file
        stat -c '%n %i %h %u %y' /data/file /proc
        ls -ln /bin /data
        """#
      let project = try ProjectFolder(
        services: "app: {image: small, command: [bash, -e, /p/script], volumes: ['./p:/p:ro', 'data:/data']}")
      try project.write("p/script", script)
      let flags = "simulate $root/compose.yaml --until app --seed 3"
      let first = try project.shell(
        "set -e; \(HostIsolationTests.makeImage)\nroot=$PWD; TZ=UTC LANG=C eddy \(flags)")
      let firstLog = try project.lines("node-logs/app.log")
      // The second run starts at another real time, in another directory, on one CPU. Root also changes the user and host name.
      let second = try project.shell(
        #"""
        set -e; root=$PWD; rm -rf store; mkdir -m 777 other store; cp "$(type -P eddy)" other; chmod 755 .; cd other
        export TZ=JST-9 LANG=C.UTF-8 HOME=$PWD EDDY_IMAGES=$PWD/images
        run="taskset -c $(taskset -pc $$ | grep -o '[0-9]*$') ./eddy \#(flags) --store $root/store"
        if [ $UID = 0 ] && unshare --uts true; then
          unshare --uts sh -c "hostname elsewhere && setpriv --reuid 4321 --regid 4321 --clear-groups $run"
        else
          $run
        fi
        """#)
      expectEqual(first.code, 0, "\(first.text) \(second.text)")
      expectEqual(second.code, 0, "\(first.text) \(second.text)")
      expectGreater(firstLog.count, 10)
      try expectEqual(project.lines("node-logs/app.log"), firstLog)
      let digests = [first, second].compactMap { $0.text.firstMatch(of: /digest: \d+/)?.output }
      try requireEqual(digests.count, 2, "\(digests)")
      expectEqual(digests[0], digests[1], "\(digests)")
    }

    @Test(arguments: ["SOCK_DGRAM"], ["plain", "through proc", "not UTF-8"])
    func `a program reaches its own Unix socket but not one outside the simulation`(
      type: String, path: String
    )
      throws
    {
      try suite.`a program reaches its own Unix socket but not one outside the simulation`(
        type: type, path: path)
    }
  }
}
