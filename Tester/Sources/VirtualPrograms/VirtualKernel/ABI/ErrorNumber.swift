// swift-format-ignore-file: AlwaysUseLowerCamelCase

/// The values of errno(3) that the model returns.
package enum ErrorNumber: Int, Error {
  case EPERM = 1
  case ENOENT = 2
  case ESRCH = 3
  case EINTR = 4
  case EIO = 5
  case EAGAIN = 11
  case EACCES = 13
  case EFAULT = 14
  case EXDEV = 18
  case ENODEV = 19
  case EINVAL = 22
  case ENOSPC = 28
  case EROFS = 30
  case EPIPE = 32
  case ENOSYS = 38
  case EDESTADDRREQ = 89
  case EMSGSIZE = 90
  case ENOPROTOOPT = 92
  case EPROTONOSUPPORT = 93
  case EOPNOTSUPP = 95
  case EAFNOSUPPORT = 97
  case EADDRINUSE = 98
  case EADDRNOTAVAIL = 99
  case ENETUNREACH = 101
  case ECONNABORTED = 103
  case ECONNRESET = 104
  case ENOBUFS = 105
  case EISCONN = 106
  case ENOTCONN = 107
  case ETIMEDOUT = 110
  case ECONNREFUSED = 111
  case EHOSTUNREACH = 113
  case EALREADY = 114
  case EINPROGRESS = 115

  /// The value that a failed system call returns.
  package var result: Int { -rawValue }

  /// Whether a result means that a signal interrupted the call. Besides `EINTR`, a tracer sees the kernel's internal
  /// values from `ERESTARTSYS` (512) to `ERESTART_RESTARTBLOCK` (516).
  static func isInterruption(_ result: Int) -> Bool {
    result == EINTR.result || (512...516).contains(-result)
  }
}
