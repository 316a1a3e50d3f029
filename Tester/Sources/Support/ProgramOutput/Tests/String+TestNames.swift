extension String {
  /// The JavaScript, TypeScript or Perl file with which the name of a test begins.
  var scriptFile: String? {
    let file: String = upTo(" › ").upTo(" > ").upTo(" [ ").upTo(" (")
    let endings: [String] = [".js", ".jsx", ".cjs", ".mjs", ".ts", ".tsx", ".cts", ".mts", ".t"]
    return endings.contains(where: { file.hasSuffix($0) }) ? file : nil
  }

  /// Such as `test_refund`, `TestRefund` or `shop.py::test_refund`, as Python, Go and PHP name tests.
  var looksLikeTestName: Bool {
    let parts: [Substring] = upTo("[").split { ".:/".contains($0) }
    return !upTo("[").contains(" ") && parts.contains { $0.count > 5 && $0.prefix(4).lowercased() == "test" }
  }

  /// The name of a test from the outside in: `module.Class.method` for `method (module.Class)` of unittest or JUnit.
  package var testPath: String {
    if hasPrefix("ERROR at "), let test = after(" of ") { return test }
    let method: String = upTo("(").withoutMargins
    guard hasSuffix(")"), !method.containsAny(" ", ".", "/"), let owner = after("(")?.dropLast(),
      !owner.contains(" ")
    else { return self }
    return owner.hasSuffix(".\(method)") ? String(owner) : "\(owner).\(method)"
  }

  /// The name of a test without its file, module or package. Its class and its groups stay.
  package var withoutTestLocation: String {
    if let rest = after(".py::") { return rest }
    if contains("._FailedTest") || hasSuffix(".py") && !contains(" ") { return "" }
    if hasPrefix("ERROR collecting ") { return "ERROR collecting" }
    if let file = scriptFile, file != self || !contains(" ") {
      return String(upTo(" [ ").dropFirst(file.count))
    }
    let path: String = testPath
    let start: String = path.upTo("[").upTo("(").upTo(" - should panic")
    guard !start.containsAny(" ", "/") else { return self }
    let parts: [Substring] = start.split(whereSeparator: { ".:".contains($0) })
    guard let own = parts.first(where: { $0.first?.isUppercase == true }) ?? parts.last else { return self }
    return String(path.dropFirst(start[..<own.startIndex].count))
  }
}
