import EddyHistory
import EddyRun
import EddySimulation
import EddyTiming
import EddyVirtualProcesses
import Expectations
import Foundation
import Skipping
import Testing

extension ProgramTests {
  /// What a loss of power leaves of a program's files.
  @Suite(.needs("/usr/bin/python3")) struct PowerLossTests {
    /// Each begins with the durable file `a` that has `old`, and the empty directory `d`.
    private static let scenarios: [(calls: String, wait: Int, ext4: String, strict: String)] = [
      ("put('a', b'new', 0)", 41, "a=old d/", "a=old d/"),
      ("put('a', b'new', 0)", 43, "a=new d/", "a=old d/"),
      ("put('a', b'new')", 7, "a=old___ d/", "a=old d/"),
      ("put('a', b'1', sync=True); put('a', b'2')", 0, "a=old1 d/", "a=old1 d/"),
      ("put('a', b'1', O_APPEND | O_DSYNC)", 0, "a=old1 d/", "a=old1 d/"),
      ("pwritev(open('a', O_WRONLY), [b'n', b'e'], 0, RWF_DSYNC)", 0, "a=ned d/", "a=ned d/"),
      ("put('b', b'1', sync=True)", 0, "a=old b=1 d/", "a=old d/"),
      ("put('b', b'1'); flush('.')", 0, "a=old b= d/", "a=old b= d/"),
      ("put('b', b'1'); unlink('a'); rmdir('d')", 6, "a=old d/", "a=old d/"),
      ("put('b', b'1'); unlink('a'); rmdir('d')", 7, "b=", "a=old d/"),
      ("put('b', b'1'); sync()", 0, "a=old b=1 d/", "a=old b=1 d/"),
      ("mkdir('d/e'); flush('a')", 0, "a=old d/", "a=old d/"),
      ("mkdir('d/e'); f = open('a', O_WRONLY); write(f, b'n'); fdatasync(f)", 0, "a=nld d/", "a=nld d/"),
      ("put('t', b'new'); rename('t', 'a')", 7, "a=new d/", "a=old d/"),
      ("put('t', b'new'); rename('t', 'a'); flush('.')", 0, "a=___ d/", "a= d/"),
      ("put('t', b'new', sync=True); rename('t', 'a')", 0, "a=old d/ t=new", "a=old d/"),
      ("put('t', b'new', sync=True); rename('t', 'a'); flush('.')", 0, "a=new d/", "a=new d/"),
      ("rename('a', 'd/a'); flush('d')", 0, "d/ d/a=old", "a=old d/ d/a=old"),
      ("put('a', b'', O_TRUNC); put('a', b'new')", 7, "a= d/", "a=old d/"),
      (
        "f = open('t', O_RDWR | O_CREAT); posix_fallocate(f, 0, 3); write(f, b'new'); rename('t', 'a')", 7,
        "a=___ d/", "a=old d/"
      ),
      (
        "f = open('a', O_RDWR); import ctypes; ctypes.CDLL(None).pwrite(f, 0, 9, 1); fsync(f); put('a', b'1')",
        0, "a=old d/", "a=old d/"
      ),
      ("put('a', b'new', O_TRUNC)", 7, "a=new d/", "a=old d/"),
      ("write(open('a', O_WRONLY | O_TRUNC), b'new')", 7, "a= d/", "a=old d/"),
      ("m = mmap.mmap(open('a', O_RDWR), 3); m[0] = 49; m.flush(); m[1] = 50", 0, "a=1ld d/", "a=1ld d/"),
      (
        "f = open('d', O_TMPFILE | O_RDWR); write(f, b'1'); link(f'/proc/self/fd/{f}', 'b', src_dir_fd=f); flush('.')",
        0, "a=old b= d/", "a=old b= d/"
      ),
      (
        "symlink('d', 's'); symlink('x', 'l'); sync(); put('s/b', b'1'); put('l', b'2')", 0,
        "a=old d/ l>x s>d", "a=old d/ l>x s>d"
      ),
      ("system('echo 1 >> a; cp a b; sync b')", 0, "a=old__ b=old1\n d/", "a=old d/"),
    ]

    private static let setup = "put('a', b'old'); mkdir('d')"

    @Test(arguments: scenarios)
    func theDiskHasWhatItsRulesSay(calls: String, wait: Int, ext4: String, strict: String) throws {
      for (isStrict, expected) in [(false, ext4), (true, strict)] {
        let run = try DiskRun(DiskConditions(isStrict: isStrict), setup: Self.setup)
        run.run(calls, for: .seconds(wait) + .milliseconds(100))
        run.order(.cutPower)
        expectEqual(run.program.failure, nil)
        expectEqual(run.tree, expected, "strict: \(isStrict)")
      }
    }

    @Test func aKillLosesNothingUnlessItIsALossOfPower() throws {
      for (conditions, expected) in [
        (DiskConditions(), "a=old1 d/"), (DiskConditions(faults: [.lose]), "a=old d/"),
      ] {
        let run = try DiskRun(conditions, setup: Self.setup)
        run.run("put('a', b'1')")
        run.order(.kill)
        expectEqual(run.tree, expected)
        // What a killed program has not synced is still unsynced.
        run.order(.cutPower)
        expectEqual(run.tree, "a=old d/")
      }
    }

    @Test(arguments: [(NodeOrder.cutPower, "a=old d/"), (.kill, "a=old1 d/")])
    func aSyncCountsFromItsEndAndOutlivesItsProgram(order: NodeOrder, expected: String) throws {
      let run = try DiskRun(DiskConditions(latency: .milliseconds(40)), setup: Self.setup)
      expectEqual(run.run("put('a', b'1', sync=True); print('synced')", for: .milliseconds(10)), [])
      let activity = run.program.host.diskActivity(of: 0)
      expectTrue(activity.hasUnsynced)
      expectGreater(activity.syncEnd ?? .zero, run.program.now)
      run.order(order)
      expectEqual(run.lost.map(\.cause), order == .kill ? [] : [.syncRunning])
      run.program.wait(.seconds(1))
      run.order(.cutPower)
      expectEqual(run.tree, expected)
      expectEqual(run.program.host.diskActivity(of: 0), DiskActivity())
    }

    @Test func aSyncDoesNotCoverWhatIsWrittenWhileItRuns() throws {
      let run = try DiskRun(DiskConditions(latency: .milliseconds(40), isStrict: true), setup: Self.setup)
      run.run("put('a', b'1')\nif fork() == 0: time.sleep(0.01); put('a', b'2'); _exit(0)\nflush('a')")
      expectEqual(run.tree, "a=old12 d/")
      run.order(.cutPower)
      expectEqual(run.tree, "a=old1 d/")
    }

    @Test func aLossTellsEachChangeWithItsFileAndItsBytes() throws {
      let run = try DiskRun(setup: Self.setup)
      run.run("put('d/t', b'17', sync=True); rename('d/t', 'd/b'); put('a', b'18'); put('a', b'19')")
      run.run("truncate('a', 1); unlink('a')")
      run.order(.cutPower)
      let told = run.lost.map {
        "\($0.kind) \($0.cause) \($0.formerName ?? "-") \($0.file) \($0.range) \(String(decoding: $0.bytes, as: UTF8.self))"
      }
      expectEqual(
        told,
        [
          "renaming directoryUnsynced d/t d/b 0..<0 17", "write unsynced - a 3..<7 1819",
          "resizing unsynced - a 1..<7 ", "removal unsynced - a 0..<0 ",
        ])
      guard case .sync("d/t", let start, .done) = run.events[0].kind else { throw CancellationError() }
      #expect((.microseconds(500) ... .microseconds(1500)).contains(run.events[0].time - start))
    }

    @Test func aLossSaysWhereItLeavesZeros() throws {
      let zeros = [
        "put('t', b'new'); rename('t', 'a'); flush('.')": true,
        "put('a', b'new'); put('b', b'', sync=True)": true,
        "put('a', b'new')": false, "put('a', b'new', O_TRUNC)": false, "put('a', b'n', 0)": false,
      ]
      for (calls, expected) in zeros {
        let run = try DiskRun(setup: Self.setup)
        run.run(calls)
        run.order(.cutPower)
        expectEqual(run.lost.contains(where: \.leavesZeros), expected, "\(calls)")
        expectEqual(run.tree.contains("_"), expected, "\(calls)")
      }
    }

    /// Random calls, against the definition of POSIX: a file has what it had at its last sync, and so has a directory.
    private static let randomCalls = """
      import random
      draw, disk = random.Random(SEED), {}
      def key(path): return pins.setdefault(lstat(path).st_ino, (open(path, O_PATH), path))[0]
      def content(path):
          if os.path.isdir(path): return {name: key(f'{path}/{name}') for name in listdir(path)}
          with __builtins__.open(path, 'rb') as file: return file.read()
      def synced(path): flush(path); disk[key(path)] = content(path)
      def show(inode, path):
          held = disk.get(inode, {} if fstat(inode).st_mode & 0o40000 else b'')
          if isinstance(held, bytes): return print(path + '=' + held.replace(b'\\0', b'_').decode())
          if path: print(path + '/')
          for name in held: show(held[name], f'{path}/{name}' if path else name)
      def change(path, other, at, data):
          file = open(path, O_RDWR | O_CREAT) if (kind := draw.randrange(12)) < 5 else None
          if kind < 2: pwrite(file, data, at)
          elif kind == 2: ftruncate(file, at)
          elif kind == 3: put(path, data, draw.choice([O_APPEND, O_TRUNC]))
          elif kind == 4 and at < fstat(file).st_size: mmap.mmap(file, 0)[at] = data[0]
          elif kind == 5: mkdir(path)
          elif kind == 6: (rmdir if os.path.isdir(path) else unlink)(path)
          elif kind == 7: link(path, other)
          elif kind == 8: rename(path, os.path.dirname(path) + '/c' if os.path.isdir(path) else other)
          elif kind > 8: synced(draw.choice([path, path, os.path.dirname(path)]))
      pins = {}
      def remember(path):
          disk[key(path)] = held = content(path)
          for name in held if isinstance(held, dict) else []: remember(f'{path}/{name}')
      remember('.')
      def name(): return '/'.join(['.', *draw.choices('abc', k=draw.choice([1, 1, 2, 2, 3]))])
      for step in range(120):
          result(change, name(), name(), draw.randrange(9000), bytes([65 + step % 26]) * draw.choice([1, 50, 5000]))
      show(key('.'), '')
      """

    @Suite(.long) struct Long {
      @Test func underPOSIXEachFileAndDirectoryIsAsAtItsLastSync() throws {
        let run = try DiskRun(DiskConditions(isStrict: true), setup: "mkdir('a'); mkdir('a/b'); mkdir('b')")
        for seed in 1...25 {
          let expected = run.run("SEED = \(seed)\n" + PowerLossTests.randomCalls, for: .seconds(1))
          run.order(.cutPower, .start)
          try #require(run.program.failure == nil, "\(run.program.host.log.map(\.text))")
          try requireEqual(
            run.tree.split(separator: " ").map(String.init).sorted(), expected.sorted(), "seed \(seed)")
        }
        expectEqual(run.program.host.reproducibility?.remarks, [])
      }

      @Test(arguments: [false, true])
      func aTornFileHasSectorsThatAreOldOrNew(isStrict: Bool) throws {
        let run = try DiskRun(DiskConditions(.tear, isStrict: isStrict))
        var shapes: Set<String> = []
        for _ in 0..<40 {
          run.run(
            "put('a', b'o' * 4096, O_TRUNC); sync(); f = open('a', O_WRONLY); pwrite(f, b'n' * 4096, 2048)")
          run.order(.cutPower, .start)
          let bytes = try require(run.bytes("a"))
          let sectors = stride(from: 0, to: bytes.count, by: 512).map { Set(bytes[$0..<$0 + 512]) }
          expectEach(sectors) { $0.count == 1 }
          let shape = String(decoding: sectors.compactMap(\.first).map { $0 == 0 ? 95 : $0 }, as: UTF8.self)
          expectNotNil(shape.wholeMatch(of: /o{4}[on]{4}[n_]{0,4}/), "\(shape)")
          expectEqual(run.lost.isEmpty, shape == "oooonnnnnnnn")
          expectEach(run.lost) { $0.isTorn == shape.contains("n") }
          shapes.insert(shape)
        }
        expectEmpty(Set(["oooooooo", "oooonnnnnnnn", "oooooooo____"]).subtracting(shapes))
        expectGreater(shapes.count, 8)
      }

      @Test func aTornJournalKeepsItsOrder() throws {
        let run = try DiskRun(DiskConditions(faults: [.tear]))
        var counts: Set<Int> = []
        for _ in 0..<20 {
          run.run("for n in listdir(): unlink(n)\nsync()\nfor n in '123': put(n, b'')")
          run.order(.cutPower, .start)
          expectPrefix("1= 2= 3=", run.tree)
          counts.insert(run.tree.count)
        }
        expectGreater(counts.count, 2)
      }
    }
  }
}
