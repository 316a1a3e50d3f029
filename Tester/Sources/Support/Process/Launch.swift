import CEddyProcess

/// A program to start, and where.
package struct Launch {
  /// The program's file; PATH is not searched.
  private let path: String
  /// Its name and its arguments.
  private let words: [String]
  private let workingDirectory: String?
  private let host: HostSpace?
  private let variables: [String: String?]

  /// - Parameters:
  ///   - workingDirectory: The directory in which the program starts; nil for this process's own.
  ///   - host: The host on which the program runs; nil for this process's own.
  ///   - variables: Environment variables that the program gets beside or instead of this process's. Nil removes one.
  package init(
    _ path: String, _ arguments: [String], workingDirectory: String? = nil,
    host: HostSpace? = nil, variables: [String: String?] = [:]
  ) {
    (self.path, self.workingDirectory, self.host) = (path, workingDirectory, host)
    words = [path] + arguments
    self.variables = variables
  }

  /// Calls `body` with the program's environment. Inherited entries are not copied, because they need not be UTF-8.
  private func withEnvironment(_ body: (UnsafePointer<UnsafeMutablePointer<CChar>?>?) -> Int32) -> Int32 {
    guard !variables.isEmpty else { return body(nil) }
    var entries: [UnsafeMutablePointer<CChar>?] = []
    let inherited = eddy_environment()
    var index = 0
    while let entry = inherited[index] {
      if variables[String(String(cString: entry).prefix { $0 != "=" })] == nil { entries.append(entry) }
      index += 1
    }
    let own: [String] = variables.compactMap { name, value in value.map { "\(name)=\($0)" } }.sorted()
    return withArgumentVector(own) { added in
      body(entries + UnsafeBufferPointer(start: added, count: own.count + 1))
    }
  }

  /// Calls `body` with the command that starts the program with these descriptors as its standard streams.
  func withCommand(
    _ input: Int32, _ output: Int32, _ errors: Int32, _ body: (UnsafePointer<eddy_command>) -> Int32
  ) -> Int32 {
    withArgumentVector(words) { words in
      withArgumentVector([path] + (workingDirectory.map { [$0] } ?? [])) { paths in
        withUnsafePointer(to: host?.space ?? eddy_host_space()) { space in
          withEnvironment { entries in
            var command = eddy_command(
              path: paths[0]!, arguments: words, working_directory: paths[1], standard_input: input,
              standard_output: output, standard_error: errors, host: host == nil ? nil : space,
              environment: entries)
            return body(&command)
          }
        }
      }
    }
  }
}

/// Calls `body` with an argument vector: pointers to the strings, ended by a null pointer.
package func withArgumentVector<Result>(
  _ strings: [String], _ body: (UnsafePointer<UnsafeMutablePointer<CChar>?>) -> Result
) -> Result {
  var bytes: [CChar] = []
  var offsets: [Int] = []
  for string in strings {
    offsets.append(bytes.count)
    bytes.append(contentsOf: string.utf8CString)
  }
  return bytes.withUnsafeMutableBufferPointer { bytes in
    body(offsets.map { bytes.baseAddress! + $0 } + [nil])
  }
}
