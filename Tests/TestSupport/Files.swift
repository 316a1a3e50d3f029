import Glibc
package import Testing

// Expectations of files and directories. A failure shows the path.

package func expectFile(
  _ path: String, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  if access(path, F_OK) != 0 { Caller(fileID, filePath, line).fail("\(path) does not exist", comment()) }
}

package func expectNoFile(
  _ path: String, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  if access(path, F_OK) == 0 { Caller(fileID, filePath, line).fail("\(path) exists", comment()) }
}
