import EddyEventLoop
import EddyProcess

/// Collects messages from this process and its forks, in which the built-in nodes run.
package final class ForkMailbox {
  private let file: Descriptor

  package init() throws { file = try FileSystem.memoryFile(with: "") }

  package func send(_ message: JobMessage) { try? file.writeAll(message.json + "\n") }

  package var messages: [JobMessage] {
    let path: String = "/proc/self/fd/" + String(file.number)
    let bytes: [UInt8] = (try? FileSystem.bytes(of: path)) ?? []
    return bytes.split(separator: UInt8(ascii: "\n")).compactMap { (line: ArraySlice<UInt8>) -> JobMessage? in
      JSONFields(line).flatMap { JobMessage($0) }
    }
  }
}
