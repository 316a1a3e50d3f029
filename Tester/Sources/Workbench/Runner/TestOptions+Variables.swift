import EddyHistory
package import EddyRun
import EddyTiming

extension TestOptions {
  /// The variable that tells a program how many seconds it has to answer `init`. Nil if it has the usual time: in virtual
  /// time a variable more may change a run.
  package var initTimeoutVariable: (name: String, value: String)? {
    guard initTimeout != Self.initTimeout else { return nil }
    return ("EDDY_INIT_TIMEOUT", (Double(initTimeout.nanoseconds) / 1e9).shortest)
  }
}
