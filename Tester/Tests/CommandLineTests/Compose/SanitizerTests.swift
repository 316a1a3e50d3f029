import TesterSupport
import Testing

/// Programs that are built with a sanitizer.
@Suite(.threaded, .needsNamespaces) struct SanitizerTests {
  private static let source = #"""
    #include <pthread.h>
    #include <stdio.h>
    #include <stdlib.h>
    #include <string.h>
    static void *copy(void *text) { return strdup(text); }
    int main(void) {
      pthread_t thread;
      void *result;
      if (pthread_create(&thread, NULL, copy, "finished") || pthread_join(thread, &result)) return 1;
      puts(result);
      free(result);
      return 0;
    }
    """#

  /// A project whose program has the sanitizer, or nil if the program cannot be built or run natively.
  private static func build(_ sanitizer: String) throws -> ProjectFolder? {
    let project = try ProjectFolder(services: "app: {command: /p/app, volumes: ['.:/p']}")
    try project.write("app.c", source)
    let native = try project.shell(
      "cc -pthread -fsanitize=\(sanitizer) -o app app.c && timeout \(hangLimit) ./app")
    return native.code == 0 ? project : nil
  }

  private func expectValid(_ sanitizer: String) throws {
    let built = try Self.build(sanitizer)
    let project = try require(built)
    let (code, text) = try project.shell("timeout \(hangLimit) eddy simulate . --until app")
    expectEqual(code, 0, "\(text)")
    let log = try project.lines("node-logs/app.log")
    expectAny(log) { $0.hasSuffix("finished") }
  }

  fileprivate static func isAvailable(_ sanitizer: String) -> Bool { (try? build(sanitizer)) != nil }

  @Test(.enabled(if: hasAddressSanitizer, "AddressSanitizer does not work on this machine"))
  func `a program with AddressSanitizer is valid`() throws {
    try expectValid("address")
  }

  @Test(.enabled(if: hasThreadSanitizer, "ThreadSanitizer does not work on this machine"))
  func `a program with ThreadSanitizer is valid`() throws {
    try expectValid("thread")
  }
}

private let hasAddressSanitizer: Bool = SanitizerTests.isAvailable("address")
private let hasThreadSanitizer: Bool = SanitizerTests.isAvailable("thread")
