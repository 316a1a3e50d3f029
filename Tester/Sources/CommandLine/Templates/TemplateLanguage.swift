import ArgumentParser

/// A language that `eddy new` writes nodes in.
enum TemplateLanguage: String, CaseIterable, ExpressibleByArgument {
  case python, ruby, javascript, go, rust, swift, java, c, shell

  /// Takes a name in any case, or the ending of the language's files, such as `py`.
  init?(argument: String) {
    let word = argument.lowercased()
    guard let language = Self.allCases.first(where: { $0.rawValue == word || $0.suffix == word }) else {
      return nil
    }
    self = language
  }

  /// The name as people write it.
  var title: String {
    switch self {
    case .python: "Python"
    case .ruby: "Ruby"
    case .javascript: "JavaScript"
    case .go: "Go"
    case .rust: "Rust"
    case .swift: "Swift"
    case .java: "Java"
    case .c: "C"
    case .shell: "Shell"
    }
  }

  private var suffix: String {
    switch self {
    case .python: "py"
    case .ruby: "rb"
    case .javascript: "js"
    case .rust: "rs"
    case .shell: "sh"
    case .go, .swift, .java, .c: rawValue
    }
  }

  /// The commands that make the program from its sources; nil for a script.
  var build: String? {
    switch self {
    case .go: "go build -o node ."
    case .rust: "rustc --edition 2021 -O -o node node.rs"
    case .swift: "swift build --product Starter\nln -sf .build/debug/Starter node"
    case .java: "javac -d classes Node.java"
    case .c: "cc -std=gnu11 -O2 -o node node.c"
    case .python, .ruby, .javascript, .shell: nil
    }
  }

  /// The program that each node runs.
  var program: String {
    switch self {
    case .go, .rust, .swift, .c: "node"
    case .java: "node.sh"
    case .python, .ruby, .javascript, .shell: "node.\(suffix)"
    }
  }
}
