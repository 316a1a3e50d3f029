/// Why a line is not an entry of a history.
package struct MalformedEntry: Error, CustomStringConvertible {
  package let description: String
  private(set) var kind = HistoryFileError.Kind.other

  package init(reason: String) { description = reason }

  init(missingField name: String) {
    description = "missing field \"\(name)\""
    kind = .missingField
  }
}
