import EddySimulation
import TestSupport
import Testing

extension RebootTests {
  @Suite(.long) struct Long {
    @Test(arguments: [nil, DiskConditions()])
    func `a node still answers after hundreds of reboots`(disks: DiskConditions?) throws {
      try RebootTests().reboot(times: 400, disks: disks)
    }
  }
}
