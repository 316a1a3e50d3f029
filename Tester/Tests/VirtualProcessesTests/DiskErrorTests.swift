import EddyHistory
import EddyRun
import EddyTiming
import Foundation
import TesterSupport
import Testing

@testable import EddyVirtualDisk
@testable import EddyVirtualProcesses

extension ProgramTests {
  /// Syncs that fail, disks that are full, and programs that write much.
  @Suite(.needs("/usr/bin/python3")) struct DiskErrorTests {
    /// A run whose next sync fails.
    private func failingRun() throws -> DiskRun {
      let run = try DiskRun(
        setup: "put('a', b'o' * 4096 + b'old'); f = open('a', O_RDWR); g = open('a', O_RDWR)")
      run.inject(.fail, at: .syncs)
      return run
    }

    @Test func aFailedSyncIsReportedOnceForEachOpenFileAndItsDataIsNotWritten() throws {
      let run = try failingRun()
      let results = run.run(
        "pwrite(f, b'new', 4096); print(*[result(fsync, file) for file in (f, f, g, g)], result(flush, 'a'), pread(f, 3, 4096))"
      )
      expectEqual(results, ["EIO None EIO None None b'new'"])
      run.program.host.endDiskFaults()
      run.run("pwrite(f, b'n', 0); fsync(f)", for: .seconds(60))
      run.order(.cutPower)
      expectPrefix(run.tree, "a=no")
      expectSuffix(run.tree, "oold")
      expectEqual(run.lost.map(\.cause), [.syncFailed])
    }

    @Test func aLaterWriteToThePageWritesAllOfIt() throws {
      let run = try failingRun()
      expectEqual(run.run("pwrite(f, b'new', 4096); print(result(fsync, f))"), ["EIO"])
      run.program.host.endDiskFaults()
      run.run("pwrite(f, b'!', 4099); fsync(f)")
      run.order(.cutPower)
      expectSuffix(run.tree, "onew!")
      expectEmpty(run.lost)
    }

    @Test func anAppendWhoseSyncFailedIsZerosAfterTheNextOne() throws {
      let run = try failingRun()
      expectEqual(
        run.run("print(result(put, 'a', b'new', O_APPEND | O_DSYNC), result(fsync, open('a', O_RDWR)))"),
        [
          "EIO None"
        ])
      run.order(.cutPower)
      expectSuffix(run.tree, "old___")
    }

    @Test func aProgramThatEndsAfterAnErrorGivesUpAndOtherwiseFails() throws {
      let run = try failingRun()
      run.run("system('sleep 100 &'); write(f, b'n'); fsync(f)")
      expectTrue(run.hasGivenUp)
      expectNil(run.program.failure)
      run.order(.start)
      expectEqual(run.run("print(1)"), ["1"])
      run.run("1 / 0")
      expectEqual(run.program.failure, .crashed(status: "exit status 1"))
    }

    @Test(arguments: [
      "write, f, b'n'", "ftruncate, f, 0", "rename, 'a', 'b'", "unlink, 'a'", "mkdir, 'd'", "fsync, f",
      "flush, '.'",
    ])
    func anyCallCanFailWithoutAnEffect(call: String) throws {
      let run = try DiskRun(setup: "put('a', b'old'); f = open('a', O_RDWR)")
      run.inject(.fail, at: call.hasPrefix("flush") ? .syncs : .touches)
      expectEqual(run.run("print(result(\(call)))"), ["EIO"])
      expectEqual(run.tree, "a=old")
    }

    @Test func aFullDiskTakesOnlyWhatHasItsBlocks() throws {
      let run = try DiskRun(
        setup:
          "put('a', b'o' * 100); f = open('a', O_RDWR); g = open('b', O_RDWR | O_CREAT); posix_fallocate(g, 0, 9000)"
      )
      run.inject(.fillDisk(until: run.program.now + .seconds(1)), at: .allocates)
      let results = run.run(
        """
        print(result(pwrite, f, b'n', 0), result(mkdir, 'd'))
        print(result(pwrite, f, b'n' * 5000, 100), result(pwrite, f, b'n', 4096), result(pwrite, f, b'n', 0))
        print(result(write, g, b'n' * 9000), result(posix_fallocate, g, 0, 20000), result(put, 'c', b''))
        time.sleep(2)
        pwrite(f, b'n', 4096)
        print(fstat(f).st_size)
        """, for: .seconds(30))
      expectEqual(results, ["1 ENOSPC", "3996 ENOSPC 1", "9000 ENOSPC None", "4097"])
      expectAny(run.events) { if case .full = $0.kind { true } else { false } }
    }

    @Test func whatIsSetUpTakesNoTimeAndMeetsNoError() throws {
      let run = try DiskRun(
        DiskConditions(latency: .seconds(1), .full, fails: true, isStrict: true),
        setup: "for n in range(50): put('a', b'o' * 4096, sync=True)")
      run.order(.cutPower)
      expectEqual(run.bytes("a")?.count, 50 * 4096)
      expectEqual(run.events.count, 1)
    }

    @Test func theMountsOfANodeWithADiskAreNotTheMachines() throws {
      let lines = try DiskRun().run("system('cut -d\" \" -f1,5 /proc/self/mountinfo')")
      expectEqual(lines, ["1 /", "2 /proc", "3 /dev/shm"])
    }

    @Test func oldDataBeyondTheMemoryComesBackFromAFile() throws {
      let count = 3 * UndoStore.memoryLimit / 2
      let run = try DiskRun(setup: "put('a', bytes(range(1, 256)) * \(count / 255)); truncate('a', 1 << 40)")
      run.run("put('a', b'n' * \(count), 0); truncate('a', 5)")
      run.order(.cutPower)
      let file = try RealFile(run.folder + "/n0/a")
      expectEqual(file.size, 1 << 40)
      expectEqual(file.read(count / 255 * 255 - 3..<count / 255 * 255 + 1), [253, 254, 255, 0])
      expectEqual(file.read(0..<255), Array(1...255))
      run.program.host.end()
      try expectEqual(FileManager.default.contentsOfDirectory(atPath: run.folder), ["n0"])
    }

    @Test func theUndoStoreHoldsLittleInMemoryAndGivesItsSpaceBack() throws {
      let run = try DiskRun(setup: "put('a', b'o' * \(3 * UndoStore.memoryLimit))")
      let attic = UndoStore(run.folder + "/attic")
      var kept = try attic.keep(.everything, of: RealFile(run.folder + "/n0/a"))
      expectEqual(attic.bytesInMemory, UndoStore.memoryLimit)
      expectEqual(attic.bytesInFile, 2 * UndoStore.memoryLimit)
      kept.removeAll()
      expectEqual(attic.bytesInMemory, 0)
      expectEqual(attic.bytesInFile, 0)
    }
  }
}
