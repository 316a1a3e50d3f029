import EddyHistory
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

@testable import VirtualProcessesTests

extension ProgramTests.PowerLossTests {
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
    private let suite = ProgramTests.PowerLossTests()

    @Test func underPOSIXEachFileAndDirectoryIsAsAtItsLastSync() throws {
      let run = try DiskRun(DiskConditions(isStrict: true), setup: "mkdir('a'); mkdir('a/b'); mkdir('b')")
      for seed in 1...25 {
        let expected = run.run("SEED = \(seed)\n" + ProgramTests.PowerLossTests.randomCalls, for: .seconds(1))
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

    @Test(arguments: scenarios)
    func theDiskHasWhatItsRulesSay(calls: String, wait: Int, ext4: String, strict: String) throws {
      try suite.theDiskHasWhatItsRulesSay(calls: calls, wait: wait, ext4: ext4, strict: strict)
    }
  }
}
