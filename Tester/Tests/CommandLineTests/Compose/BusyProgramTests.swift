import TesterSupport
import Testing

/// Programs that never block, and what their system calls cost in virtual time.
@Suite(.threaded, .needsNamespaces) struct BusyProgramTests {
  /// Runs a script in the service `app`. The real-time timeout only keeps a regression from hanging the suite.
  func expectDone(_ script: String, in project: ProjectFolder) throws {
    try project.write("script", script)
    let (code, text) = try project.shell("timeout \(hangLimit) eddy simulate . --until app")
    expectEqual(code, 0, "\(text)")
    let log = try project.lines("node-logs/app.log")
    expectAny(log) { $0.hasSuffix("done") }
  }

  func makeProject() throws -> ProjectFolder {
    try ProjectFolder(services: "app: {command: [bash, -e, /p/script], volumes: ['.:/p']}")
  }

  #if arch(x86_64)
    @Test(.needs("cc")) func `a spin loop on rdtsc ends`() throws {
      let source = #"""
        #include <stdio.h>
        int main(void) {
          unsigned long long deadline = __builtin_ia32_rdtsc() + (1ULL << 28);
          while (__builtin_ia32_rdtsc() < deadline) continue;
          puts("done");
          return 0;
        }
        """#
      let project = try makeProject()
      try project.write("spin.c", source)
      let build = try project.shell("cc -o spin spin.c")
      try requireEqual(build.code, 0, "\(build.text)")
      try expectDone("/p/spin", in: project)
    }
  #endif
}
