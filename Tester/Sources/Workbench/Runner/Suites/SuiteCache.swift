import EddyEventLoop
import EddyProcess
import EddyRun
import EddyWire

/// The results of a suite's controls, which the processes of a sweep share through a directory.
///
/// An error in a file only costs another run.
package final class SuiteCache {
  /// Nil if nothing is shared.
  private var path: String?
  /// Removes the directory when this process ends, however that happens.
  private var ownDirectory: DataDirectory?
  private var controls: [SuiteScene: SuiteControl] = [:]

  package func createDirectory() {
    let directory = DataDirectory(prefix: "/tmp/eddy-suite-")
    guard directory.create() else { return }
    ownDirectory = directory
    path = directory.path
  }

  /// Calls `make` unless a process has done that for the scene. Waits if one is doing it.
  func control(of scene: SuiteScene, make: () -> SuiteControl?) -> SuiteControl? {
    if let known = controls[scene] { return known }
    controls[scene] = try? value(for: "\(scene)") { make()?.json }?.decode(SuiteControl.self)
    return controls[scene]
  }

  private func value(for key: String, make: () -> JSONValue?) -> JSONValue? {
    guard let path else { return make() }
    let file = "\(path)/\(Fingerprint.digest(of: key))"
    while true {
      do throws(Errno) {
        let lock: Descriptor = try FileSystem.lock(file + ".lock")
        let found: JSONValue? = Self.read(file, orWrite: make)
        _ = consume lock
        return found
      } catch {
        guard error == Errno.wouldBlock else { return make() }
        // Without forks, it only waits.
        _ = WorkerFork.firstEnded(of: [], milliseconds: 20)
      }
    }
  }

  private static func read(_ file: String, orWrite make: () -> JSONValue?) -> JSONValue? {
    if let bytes = try? FileSystem.bytes(of: file),
      let json = try? JSONValue(parsing: String(decoding: bytes, as: UTF8.self))
    {
      return json
    }
    guard let json = make() else { return nil }
    try? FileSystem.replace(file, with: "\(json)", isSynchronized: false)
    return json
  }
}
