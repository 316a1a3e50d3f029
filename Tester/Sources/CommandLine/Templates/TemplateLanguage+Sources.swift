extension TemplateLanguage {
  /// The source files of the starter node; nil if the language has none for the workload.
  ///
  /// Except in Swift, a starter is the language's echo node, with handlers to fill in instead of the paragraph that
  /// contains `"echo"`.
  func sources(for challenge: Challenge) -> [NodeTemplate.File]? {
    if self == .swift { return SwiftStarter.files(for: challenge, library: SwiftStarter.library) }
    let workload = challenge.workload
    var files = echoNode
    if workload == "echo" { return files }
    let readsNestedJSON = self != .java && self != .c && self != .shell
    guard let requests = StarterRequest.all(of: workload), readsNestedJSON || workload == "broadcast" else {
      return nil
    }
    let handlers: String = requests.map { handler(for: $0) }.joined(separator: "\n\n")
    let paragraphs: [String] = files[0].text.split(separator: "\n\n").map { String($0) }
    var text: String = paragraphs.map { $0.contains("\"echo\"") ? handlers : $0 }.joined(separator: "\n\n")
    text = text.replacing("workload echo", with: "workload \(workload)")
    files[0].text = text.replacing("import on, run", with: "import RPCError, on, run")
    return files
  }

  /// The file with the handlers comes first.
  private var echoNode: [NodeTemplate.File] {
    func file(_ name: String, from path: String? = nil) -> NodeTemplate.File {
      let text = NodeTemplate.text(of: path ?? "Starters/\(title)/\(name)")
      return NodeTemplate.File(name: name, text: text, isExecutable: name == program)
    }
    switch self {
    case .python:
      return [
        file(program, from: "Nodes/Python/echo.py"), file("maelstrom.py", from: "Nodes/Python/maelstrom.py"),
      ]
    case .go: return [file("node.go"), file("go.mod"), file("maelstrom/maelstrom.go")]
    case .rust: return [file("node.rs"), file("maelstrom/mod.rs"), file("maelstrom/json.rs")]
    case .java:
      var script = file(program, from: "Nodes/Java/node.sh")
      script.text = script.text.replacing("/../build/java", with: "/classes")
      return [file("Node.java"), script]
    case .c: return [file("node.c")]
    case .ruby, .javascript, .shell: return [file(program)]
    case .swift: preconditionFailure("SwiftStarter has the Swift files")
    }
  }

  /// A handler that replies with error 10.
  private func handler(for request: StarterRequest) -> String {
    let (name, example) = (request.type, request.example)
    switch self {
    case .python:
      return """

        @on("\(name)")
        def on_\(name)(body: dict) -> dict:
            # \(example)
            raise RPCError(10, "\(name) is not implemented")
        """
    case .go:
      return """
        \tmaelstrom.On("\(name)", func(request maelstrom.Message) (maelstrom.Fields, error) {
        \t\t// \(example)
        \t\treturn nil, maelstrom.NotSupported.With("\(name) is not implemented")
        \t})
        """
    case .rust:
      return """
            on("\(name)", |_request| {
                // \(example)
                Err(Error(NOT_SUPPORTED, "\(name) is not implemented".into()))
            });
        """
    case .ruby:
      return """
          def on_\(name)(body, _source)
            # \(example)
            not_implemented(body['type'])
          end
        """
    case .javascript:
      return """
        handlers.set("\(name)", (body) => {
          // \(example)
          return notImplemented(body);
        });
        """
    case .java:
      return """
              // \(example)
              case "\(name)" -> notImplemented(request);
        """
    case .c:
      return """
          if (strcmp(type, "\(name)") == 0) {
            // \(example)
            not_implemented(request, type);
            return;
          }
        """
    case .shell:
      return """
            # \(example)
            "\(name)") not_implemented ;;
        """
    case .swift: preconditionFailure("SwiftStarter has the Swift handlers")
    }
  }
}
