import CEddyEventLoop

/// The kernel's number for the error of a system call.
///
/// Operating errors are thrown as this; programmer errors trap.
public struct Errno: Error, Hashable, Sendable {
  /// The error number, such as 32 for EPIPE.
  public let code: Int32

  /// An error of this number.
  package init(code: Int32) { self.code = code }

  /// Returns the result of a function of the C modules, or throws the error number that it negates.
  @discardableResult
  package static func check<Result: SignedInteger>(_ result: Result) throws(Errno) -> Result {
    if result < 0 { throw Errno(code: Int32(-result)) }
    return result
  }
}

extension Errno {
  /// EPERM: not permitted; from epoll, a file that is always ready.
  package static let notPermitted = Errno(code: EDDY_EPERM)
  /// ENOENT: no such file or directory.
  package static let noSuchFile = Errno(code: EDDY_ENOENT)
  /// ENOEXEC: the file is neither a program nor a script with an interpreter.
  package static let executableFormat = Errno(code: EDDY_ENOEXEC)
  /// EBADF: the descriptor is not open.
  package static let badDescriptor = Errno(code: EDDY_EBADF)
  /// EAGAIN: the call would have to wait.
  package static let wouldBlock = Errno(code: EDDY_EAGAIN)
  /// EACCES: permission denied.
  package static let permissionDenied = Errno(code: EDDY_EACCES)
  /// EEXIST: the file exists.
  package static let fileExists = Errno(code: EDDY_EEXIST)
  /// EFBIG: the file is too large.
  package static let fileTooLarge = Errno(code: EDDY_EFBIG)
  /// ENOSPC: the device is full.
  package static let noSpace = Errno(code: EDDY_ENOSPC)
  /// EPIPE: every reader has closed its end.
  package static let brokenPipe = Errno(code: EDDY_EPIPE)
}

extension Errno: CustomStringConvertible {
  /// The error in words, such as `Broken pipe (EPIPE)`.
  public var description: String {
    guard let name = eddy_error_name(code), let words = eddy_error_description(code) else {
      return "Error \(code)"
    }
    return "\(String(cString: words)) (\(String(cString: name)))"
  }
}
