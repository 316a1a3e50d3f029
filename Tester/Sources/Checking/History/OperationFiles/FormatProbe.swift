/// Decides by a file's first operation whether it has only operations, in EDN or in JSON that is not one object per line.
struct FormatProbe {
  /// The bytes so far.
  private(set) var held: [UInt8] = []
  private let reader: FormReader = FormReader()

  /// Takes the next bytes. Returns whether the file is for a ``FormReader``; nil if that is still open.
  mutating func hasForms(after bytes: UnsafeRawBufferPointer) -> Bool? {
    held += bytes
    var answer: Bool?
    do {
      try reader.feed(bytes) { [reader] form in
        reader.isStopped = true
        try reader.withLine(of: form) { answer = !form.isJSONLine && $0.isOperation }
      }
    } catch {
      return answer ?? false
    }
    return answer
  }
}
