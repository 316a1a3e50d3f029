import TestThreads
import Testing

@testable import EddyVirtualKernel

@Suite(.threaded) struct LockLoopTests {
  @Test func onlyAVeryLongLoopIsSlowerThanOnLinux() {
    var wait = SpinWait()
    var total = Duration.zero
    for _ in 0..<1_000 { total += wait.countLockLoop() }
    #expect(total < Duration.seconds(1))
    for _ in 0..<1_500 { total += wait.countLockLoop() }
    #expect(total > Duration.seconds(60))
  }
}
