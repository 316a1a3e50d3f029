package import EddyRun

/// One entry of the list of faults that a suite is run under.
package struct SuiteFault: Sendable {
  enum Kind: String, Sendable { case outage, partition, reset, killReceiver, killSender }

  let kind: Kind
  /// The service that is killed or cut off.
  let service: String
  /// The two parts of a finding's name, such as `api>redis` and `SET`.
  var link: String
  var subject: String = ""
  /// What happens, such as "redis was killed before it read SET from api".
  var clause: String
  var message: Int = 0
  var time: Int = 0
  /// The start of the call that the message belongs to.
  var callStart: Int = 0
  /// The index of the suite's call that has caused the message, and its label.
  var owner: Int?
  var endpoint: String = ""
  /// In seconds.
  var passLimit: Int = 0

  var isOutage: Bool { kind == .outage || kind == .partition }

  package var title: String { endpoint.isEmpty ? clause : "\(clause) (\(endpoint))" }

  package var scene: SuiteScene {
    switch kind {
    case .outage, .partition: makeScene(.outage(service, isPartition: kind == .partition))
    case .reset: makeScene(.reset(message: message))
    case .killReceiver: makeScene(.killReceiver(message: message))
    case .killSender: makeScene(.killSender(message: message))
    }
  }

  func makeScene(_ fault: SuiteScene.Fault) -> SuiteScene {
    var scene = SuiteScene(fault: fault)
    scene.passLimit = .seconds(passLimit)
    return scene
  }
}
