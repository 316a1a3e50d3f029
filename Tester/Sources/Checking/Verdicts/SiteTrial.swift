import EddyText
package import EddyWire

/// A seed of a swarm that injects one fault at one site.
package struct SiteTrial: Equatable, Sendable {
  package let seed: UInt64
  /// Such as `fsync of log following write of log in n0`.
  package let site: String
  /// Such as `kill`, or the name of a disk fault.
  package let fault: String
  package let isInFirstStart: Bool
  /// Whether it is a power loss that keeps what ext4 keeps, and not only what POSIX guarantees.
  package let followsExt4: Bool
  /// Whether it is one of all the states that crashes of a single store or command can leave.
  package var isState: Bool = false

  package init(seed: UInt64, site: String, fault: String, isInFirstStart: Bool, followsExt4: Bool) {
    (self.seed, self.site, self.fault, self.isInFirstStart) = (seed, site, fault, isInFirstStart)
    self.followsExt4 = followsExt4
  }

  package init?(json: JSONValue) {
    guard let seed = json["seed"]?.integer.flatMap({ UInt64(exactly: $0) }), let site = json["site"]?.text,
      let fault = json["fault"]?.text
    else { return nil }
    self.init(
      seed: seed, site: site, fault: fault, isInFirstStart: json["first-start"] == true,
      followsExt4: json["ext4"] == true)
    isState = json["state"] == true
  }

  package var json: JSONValue {
    [
      "seed": .integer(Int(clamping: seed)), "site": .string(site), "fault": .string(fault),
      "first-start": .bool(isInFirstStart), "ext4": .bool(followsExt4), "state": .bool(isState),
    ]
  }
}
