package import EddyEventLoop
import Glibc

extension Descriptor {
  package init(reading path: String) throws(Errno) { try self.init(path, O_RDONLY) }

  /// Creates the file, or empties it.
  package init(writing path: String) throws(Errno) { try self.init(path, O_WRONLY | O_CREAT | O_TRUNC) }

  private init(_ path: String, _ flags: Int32) throws(Errno) {
    let number = open(path, flags | O_CLOEXEC, 0o644)
    self.init(owning: try Errno.check(number < 0 ? -errno : number))
  }
}
