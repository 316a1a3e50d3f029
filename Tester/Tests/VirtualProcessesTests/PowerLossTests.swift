import EddyHistory
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

extension ProgramTests {
  /// What a loss of power leaves of a program's files.
  @Suite(.needs("/usr/bin/python3")) struct PowerLossTests {
    /// Each begins with the durable file `a` that has `old`, and the empty directory `d`.
    static let scenarios: [(calls: String, wait: Int, ext4: String, strict: String)] = [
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

    static let setup = "put('a', b'old'); mkdir('d')"

    @Test(arguments: stride(from: 2, to: scenarios.count, by: 4).map { scenarios[$0] })
    func theDiskHasWhatItsRulesSay(calls: String, wait: Int, ext4: String, strict: String) throws {
      for (isStrict, expected) in [(false, ext4), (true, strict)] {
        let run = try DiskRun(DiskConditions(isStrict: isStrict), setup: Self.setup)
        run.run(calls, for: .seconds(wait) + .milliseconds(100))
        run.order(.cutPower)
        expectEqual(run.program.failure, nil)
        expectEqual(run.tree, expected, "strict: \(isStrict)")
      }
    }

    @Test(arguments: ["fsync(f)", "fdatasync(f)", "syncfs(f)"])
    func aDescriptorWithOPathSyncsNothing(call: String) throws {
      let run = try DiskRun(DiskConditions(isStrict: true), setup: Self.setup)
      run.run(
        """
        import ctypes
        libc = ctypes.CDLL(None, use_errno=True)
        put('a', b'1'); put('b', b'')
        """)
      for name in ["a", "."] {
        let calls = "f = open('\(name)', O_PATH); print(libc.\(call), errno.errorcode[ctypes.get_errno()])"
        expectEqual(run.run(calls), ["-1 EBADF"])
      }
      run.order(.cutPower)
      expectEqual(run.tree, "a=old d/")
    }

    /// 0x20 is `RWF_NOAPPEND`.
    @Test func anOverwriteThroughAnAppendingDescriptorIsLost() throws {
      let run = try DiskRun(setup: Self.setup)
      run.run("result(pwritev, open('a', O_WRONLY | O_APPEND), [b'n'], 0, 0x20)")
      run.order(.cutPower)
      expectEqual(run.tree, "a=old d/")
    }

    @Test(arguments: [("O_RDWR", "a=nld d/"), ("O_RDONLY", "a=old d/")], [false, true])
    func aReadOnlyMappingSyncsAFileThatWasOpenedForWriting(row: (String, String), isMappedTwice: Bool) throws
    {
      let run = try DiskRun(setup: Self.setup)
      if isMappedTwice { run.run("other = mmap.mmap(open('a', O_RDWR), 3)") }
      let calls = """
        from ctypes import CDLL, c_void_p
        libc = CDLL(None); libc.mmap.restype = c_void_p
        address = libc.mmap(None, 3, mmap.PROT_READ, mmap.MAP_SHARED, open('a', \(row.0)), c_void_p(0))
        put('a', b'n', 0)
        print(libc.msync(c_void_p(address), 3, 4))
        """
      expectEqual(run.run(calls), ["0"])
      run.order(.cutPower)
      expectEqual(run.tree, row.1)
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
  }
}
