/// An interpreter or a virtual machine, whose programs have no sites between their system calls.
struct Runtime {
  /// By the name of its executable or its library, without `lib`, a version and an extension.
  private static let names: [String: String] = [
    "java": "Java", "jvm": "Java", "node": "Node.js", "nodejs": "Node.js", "deno": "Deno", "bun": "Bun",
    "ruby": "Ruby", "perl": "Perl", "php": "PHP", "beam": "Erlang", "dotnet": ".NET", "coreclr": ".NET",
    "mono": "Mono", "monosgen": "Mono", "julia": "Julia", "lua": "Lua", "luajit": "Lua", "pypy": "PyPy",
    "python": "Python before 3.11", "tclsh": "Tcl", "tcl": "Tcl",
  ]

  let name: String

  init?(file: String) {
    let stem: Substring = file.trimmingPrefix("lib").prefix { $0.isLetter || $0 == "_" }
    guard let name = Self.names[String(stem)] else { return nil }
    self.name = name
  }
}
