import EddyEventLoop
import EddyProcess
import EddyRun
package import EddyText

extension Secrets {
  /// The secrets in the environment of this process, and in the canonical arguments of its command.
  package init(ofProcessWith arguments: [String]) {
    self.init()
    // A stored run must keep its own settings.
    for (flag, value) in zip(arguments, arguments.dropFirst())
    where flag == "-w" || PlanOption.all.contains(where: { flag == "--\($0.name)" }) {
      for word in value.split(separator: ",") { spare(String(word)) }
    }
    for (name, value) in System.environment.sorted(by: <) { add(variable: name, value) }
    add(arguments: arguments)
  }
}
