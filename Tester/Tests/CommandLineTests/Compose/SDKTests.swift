import Foundation
import TesterSupport
import Testing

/// Assertions arrive, however an SDK sends them.
@Suite(.threaded, .needsNamespaces) struct SDKTests {
  static let falseAssertion =
    #"{"antithesis_assert": {"assert_type": "always", "must_hit": true, "id": "balance", "condition": false}}"#

  /// Loads the library as the SDKs do, and never exits.
  private static let loader = #"""
    #include <dlfcn.h>
    #include <stdint.h>
    #include <stdio.h>
    #include <string.h>
    #include <sys/resource.h>
    #include <unistd.h>
    int main(int count, char **arguments) {
      void *library = dlopen("/usr/lib/libvoidstar.so", RTLD_NOW);
      if (library == NULL) return puts(dlerror());
      if (count > 2) setrlimit(RLIMIT_NOFILE, &(struct rlimit){3, 3});
      ((void (*)(const char *, size_t))dlsym(library, "fuzz_json_data"))(arguments[1], strlen(arguments[1]));
      ((void (*)(void))dlsym(library, "fuzz_flush"))();
      uint64_t (*draw)(void) = dlsym(library, "fuzz_get_random");
      printf("[%lx %lx\n", draw(), draw());
      fflush(stdout);
      pause();
    }
    """#

  func project(
    _ keys: String = "", message: String = falseAssertion, compiler: String = "cc", more: String = ""
  )
    throws -> ProjectFolder
  {
    let project = try ProjectFolder(
      services:
        "client: {command: [sh, -c, 'exec /here/app \"$$(cat /here/line)\" \(more)'], volumes: ['.:/here', \(keys)}"
    )
    try project.write("app.c", Self.loader)
    try project.write("line", message)
    try project.write(
      "stub.c",
      "void fuzz_json_data(void) {} void fuzz_flush(void) {} long fuzz_get_random(void) { return 4; }")
    let built = try project.shell("\(compiler) app.c -o app && cc -shared -fPIC stub.c -o stub.so")
    try requireEqual(built.code, 0, "\(built.text)")
    return project
  }

  @Test(.needs("cc"), arguments: ["]"])
  func theLibraryReportsAtOnceForAnyUserAndReplacesAStub(keys: String) throws {
    let (code, text) = try project(keys).eddy("simulate")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "assertion \"balance\" failed")
  }

  @Test(.needs("cc")) func theLibraryLoadsUnderMusl() throws {
    guard try output(of: "/bin/sh", ["-c", "command -v musl-gcc"]).code == 0 else {
      return try skip("musl-gcc is not installed")
    }
    let (code, text) = try project("]", compiler: "musl-gcc").eddy("simulate")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "assertion \"balance\" failed")
  }

  @Test(.needs("cc")) func aProgramWithoutAFreeDescriptorStillReports() throws {
    let (code, text) = try project("]", more: "exhausted").eddy("simulate")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "assertion \"balance\" failed")
  }

  @Test(.needs("cc")) func aMessageMayContainLineBreaks() throws {
    let (code, text) = try project("]", message: Self.falseAssertion.replacing("balance", with: "two\nlines"))
      .eddy("simulate")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "assertion \"two lines\" failed")
  }

  @Test(.needs("cc")) func anInstrumentedProgramLinksAgainstTheLibraryInAnImageWithoutUsrLib() throws {
    let project = try ProjectFolder(services: "client: {image: small, command: [/app], user: '1000'}")
    let names = [
      "__sanitizer_cov_trace_pc_guard_init", "__sanitizer_cov_trace_pc_guard", "init_coverage_module",
      "notify_coverage",
    ]
    try project.write(
      "stub.c", (names + ["fuzz_json_data"]).map { "long \($0)(void) { return 1; }\n" }.joined())
    let line = Self.falseAssertion.replacing("\"", with: "\\\"")
    try project.write(
      "app.c",
      (names + ["fuzz_json_data"]).map { "long \($0)();\n" }.joined()
        + "int main(void) { \(names.map { "if (\($0)(0, 0)) return 3;" }.joined()) fuzz_json_data(\"\(line)\", \(Self.falseAssertion.count)L); }"
    )
    let built = try project.shell(
      """
      set -e; cc -shared -fPIC stub.c -o libvoidstar.so; mkdir root; cc app.c -o root/app -L. -lvoidstar -Wl,-z,now,-rpath,/usr/lib
      for file in $(ldd root/app | grep -v voidstar | grep -o '/[^ ]*'); do mkdir -p root$(dirname $file); cp $file root$file; done
      tar -cf small.tar -C root .
      """)
    try requireEqual(built.code, 0, "\(built.text)")
    let (code, text) = try project.shell("umask 077; eddy simulate")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "Invalid: assertion \"balance\" failed.")
  }

  @Test(
    arguments: [
      "rm -rf /tmp/*"
    ]) func linesArriveAfterAProgramHasTamperedWithTheFile(script: String) throws
  {
    let project = try ProjectFolder(
      services: "client: {command: sleep infinity, tmpfs: /tmp}",
      commands: [
        "singleton_driver_a":
          "FILE=$ANTITHESIS_SDK_LOCAL_OUTPUT; \(script); echo '\(Self.falseAssertion)' >> $FILE"
      ])
    let (code, text) = try project.simulate()
    expectEqual(code, 1, "\(text)")
    expectContains(text, "Invalid: assertion \"balance\" failed.")
  }

  @Test(arguments: ["/dev/.eddy-output", "/usr/lib/libvoidstar.so"])
  func aMountedDirectoryDoesNotSwallowAssertions(target: String) throws {
    let project = try ProjectFolder(
      services: "client: {command: sleep infinity, volumes: ['./out:\(target)']}",
      commands: ["singleton_driver_a": "echo '\(Self.falseAssertion)' >> $ANTITHESIS_SDK_LOCAL_OUTPUT"])
    try project.write("out/old", "")
    let (code, text) = try project.simulate()
    expectEqual(code, 1, "\(text)")
    expectContains(text, "assertion \"balance\" failed")
  }

  @Test func assertionsInAnotherFileAreNotIgnoredInSilence() throws {
    let project = try ProjectFolder(
      services: "client: {command: sleep infinity}",
      commands: ["singleton_driver_a": "echo '\(Self.falseAssertion)' > $ANTITHESIS_OUTPUT_DIR/client.jsonl"])
    try expectContains(project.simulate().text, "write to that file instead of client.jsonl")
  }

  @Test func aFileThatIsReplacedByALinkLeavesTheRunUnknown() throws {
    let project = try ProjectFolder(
      services: "client: {command: sleep infinity}",
      commands: ["singleton_driver_a": "ln -sf /dev/null $ANTITHESIS_SDK_LOCAL_OUTPUT"])
    let (code, text) = try project.simulate()
    expectEqual(code, 2, "\(text)")
    expectContains(text, "assertions from client may have been lost")
  }
}

/// The SDKs of Antithesis themselves. `.ci/install-tools` installs the SDK for Python. For the others, set
/// `EDDY_TEST_GO_SDK` and `EDDY_TEST_CPP_SDK` to their checkouts.
@Suite(.threaded, .needsNamespaces) struct RealSDKTests {
  func expectVerdicts(of project: ProjectFolder) throws {
    let (code, text) = try project.eddy("simulate --seeds 1..2 --jobs 1 --time-limit 5 --verbose")
    expectEqual(code, 1, "\(text)")
    #expect(text.contains(/failed +always +0 +2 +balance/), "\(text)")
    let page = try project.text(of: "store/sweeps/latest").replacing(/<[^>]*>/, with: " ")
    #expect(page.contains(/passed\s+always\s+2\s+0\s+odd details/), "\(text)")
    expectLacks(text, "could not read")
  }

  @Test(arguments: [1, 0]) func go(usesCgo: Int) throws {
    guard let sdk = ProcessInfo.processInfo.environment["EDDY_TEST_GO_SDK"] else {
      return try skip("EDDY_TEST_GO_SDK is not set")
    }
    let project = try ProjectFolder(services: "client: {command: /app, volumes: [./app:/app]}")
    let module = "github.com/antithesishq/antithesis-sdk-go"
    // Only the SDK's tools have dependencies, so a copy without them builds offline.
    try requireEqual(project.shell("cp -r '\(sdk)' sdk && chmod -R u+w sdk").code, 0)
    try project.write("sdk/go.mod", "module \(module)\ngo 1.24\n")
    try project.write("go.mod", "module app\ngo 1.24\nrequire \(module) v0.0.0\nreplace \(module) => ./sdk\n")
    try project.write(
      "main.go",
      """
      package main
      import ("time"; "\(module)/assert"; "\(module)/random")
      func main() {
        assert.Always(true, "odd details", map[string]any{"text": "a\\n\\xff", "draw": random.GetRandom()})
        assert.Always(false, "balance", nil)
        time.Sleep(time.Hour)
      }
      """)
    let built = try project.shell(
      "CGO_ENABLED=\(usesCgo) CC=gcc GOFLAGS=-mod=mod GOPROXY=off go build -o app .")
    try requireEqual(built.code, 0, "\(built.text)")
    try expectVerdicts(of: project)
  }

  @Test func cpp() throws {
    guard let sdk = ProcessInfo.processInfo.environment["EDDY_TEST_CPP_SDK"] else {
      return try skip("EDDY_TEST_CPP_SDK is not set")
    }
    let project = try ProjectFolder(services: "client: {command: /app, user: nobody, volumes: [./app:/app]}")
    try project.write(
      "main.cpp",
      #"""
      #include <cmath>
      #include "antithesis_instrumentation.h"
      #include "antithesis_sdk.h"
      int main() {
        ALWAYS(true, "odd details", {{"ratio", -std::nan("")}, {"text", "a\n\tb"}});
        ALWAYS(false, "balance");
        pause();
      }
      """#)
    let built = try project.shell(
      "clang++ -std=c++20 -fsanitize-coverage=trace-pc-guard -fno-sanitize-link-runtime -I '\(sdk)' main.cpp -o app"
    )
    try requireEqual(built.code, 0, "\(built.text)")
    try expectVerdicts(of: project)
  }
}
