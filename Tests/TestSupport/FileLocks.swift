import Glibc

/// Waits until a locked file is closed everywhere. A process that another test forks inherits all open files.
package func waitUntilUnlocked(_ path: String) {
  let descriptor = open(path, O_RDONLY | O_CLOEXEC)
  guard descriptor >= 0 else { return }
  while flock(descriptor, LOCK_SH) < 0, errno == EINTR {}
  _ = flock(descriptor, LOCK_UN)
  close(descriptor)
}
