/// A limit on the time or the resources that a correct node uses. Its raw value is the name of the anomaly that exceeds it.
package enum RaftLimit: String, Sendable {
  case needlessElection = "needless-election"
  case constantTimeout = "constant-timeout"
  case tooManyMessages = "too-many-messages"
  case tooManyBytes = "too-many-bytes"
  case tooSlow = "too-slow"
  case readsInLog = "reads-in-log"
  case directoryTooLarge = "directory-too-large"
  case followerBehind = "follower-behind"
}
