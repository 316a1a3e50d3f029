package import EddyWire

/// What the rules need to know of a run that they compare with.
package struct SuiteControl: Codable, Equatable, Sendable {
  /// How a pass ended, the best first.
  enum Rank: Int, Codable, Sendable { case passed, failed, failedWithErrors }

  let hasPassedTest: Bool
  /// The rank of the last recovery pass; nil if it is not known.
  let recovery: Rank?
}

extension SuiteControl {
  package var json: JSONValue { .object((try? JSONObject(encoding: self)) ?? [:]) }

  package init?(json: JSONValue) {
    guard let control = try? json.decode(SuiteControl.self) else { return nil }
    self = control
  }
}
