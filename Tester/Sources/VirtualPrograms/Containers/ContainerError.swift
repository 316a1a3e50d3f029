package import EddyEventLoop

/// The reason why a service's container cannot be set up.
package enum ContainerError: Error, CustomStringConvertible {
  /// A sentence about what is wrong with the service.
  case service(String)
  /// A feature that services need, and that this machine does not allow.
  case forbidden(String, Errno)
  case noLayerDirectory

  package var description: String {
    switch self {
    case .service(let sentence): sentence
    case .noLayerDirectory:
      """
      without root, services require a file system with user.* attributes, which /tmp and /var/tmp lack on \
      this machine. Set TMPDIR to a directory on ext4, XFS or Btrfs
      """
    case .forbidden(let what, let error):
      """
      services require \(what), which this machine does not allow: \(error). In a container, use docker \
      run --privileged. Without root, you need Linux 5.11 or later and user namespaces (on Ubuntu: sysctl \
      kernel.apparmor_restrict_unprivileged_userns=0)
      """
    }
  }

  /// Runs a step of a service's setup. If the step fails, its error follows the sentence.
  static func when<Result>(_ sentence: @autoclosure () -> String, _ work: () throws(Errno) -> Result)
    throws(ContainerError) -> Result
  {
    do { return try work() } catch { throw .service("\(sentence()): \(error)") }
  }
}
