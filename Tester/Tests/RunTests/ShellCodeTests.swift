import EddyProgramOutput
import TesterSupport
import Testing

/// Whether a script expects `./check 1` to pass.
@Suite(.threaded) struct ShellCodeTests {
  private func isStep(in script: String) throws -> Bool {
    let process = try require(TestProcess(arguments: ["/bin/sh", "./check", "1"]))
    return try require(ShellCode(script, isScript: true)).origin(of: process) == .step
  }

  @Test(arguments: [
    "./check 1", "./check 1 2>&1 | tee log", "A=1 timeout 5 sh \"$DIR/check\" 1; false || true",
    "./check 1 'a&b' >log",
    "[ -x ./check ] || exit 1\n./check 1", "until ./check 0; do sleep 1; done # don't hurry\n./check 1",
    "echo '{'; echo if it works\n./check 1", "cat <<'E'\nif {\nE\n./check 1", "a=(1 2); ((a++)); ./check 1",
    "run() { ./check 1; }\nmain() {\nrun\n}\nmain \"$@\"", "for ((i = 0; i < 2; i++)); do ./check 1; done",
    "case $1 in\na | b) true;;\n*) ./check 1\nesac",
    "if true; then :; elif false; then :; else ./check 1; fi",
    "while read -r a; do ./check 1; done < <(ls)", "$PYTHON ./check 1", "./check 1; ./check '' || true",
    ">log\n./check 1",
  ])
  func `a step whose result nothing looks at must pass`(script: String) throws {
    try expectTrue(isStep(in: script))
  }

  @Test(arguments: [
    "./check 1 || true", "! ./check 1", "./check 1 && exit 1", "./check 1 &",
    "if\n./check 1\nthen exit 1; fi",
    "./check 1\n# A usage error.\n[ $? = 1 ]", "./check 1 <<E\nx\nE\n[ $? = 1 ]", "./check 1 '{\n}' || true",
    #"./check 1 "{\"a\": \"b #c\"}" || true"#, "./check 1 |\ncat || true", "./check 1 | grep -q lost",
    "(set -e; ./check 1; echo x) || echo expected", "while :; do ./check 1; sleep 1; done &",
    "x=$(\n./check 1\n)",
    "x=`./check 1`", "f() ( ./check 1 )\ng() { f; }\n! g", "function f { ./check 1; }\ntrap f EXIT",
    "trap '\n./check 1\n' EXIT", "case a in a) ./check 1;; esac\n[ $? = 1 ]", "expect_failure ./check 1",
    "./check 0\nfor x in $(./check 1); do echo $x; done", "./check 1\ncode=${?}",
    "./check 1\nif\n[ $? = 1 ]; then :; fi",
    "C=./check\nif $C 1; then exit 1; fi",
  ])
  func `any other step may fail`(script: String) throws { try expectEqual(isStep(in: script), false) }

  @Test(arguments: [(#""a\.b""#, [#"a\.b"#]), ("''", []), ("<(echo a)", ["/dev/fd/63"])])
  func `a step is found by the arguments that it gets`(written: String, arguments: [String]) throws {
    let process = try require(TestProcess(arguments: ["./check"] + arguments))
    try expectEqual(
      require(ShellCode("./check \(written) | tee log", isScript: true)).origin(of: process), .step)
  }

  @Test(arguments: [
    ("for t in ./test_*; do $t | tee $(basename $t).log; done", true),
    ("./test_*.sh | cat; rm x || true", true),
    ("for t in ./test_*; do $t || true; done", false), ("$E hi; ./test_?.sh || true", false),
  ])
  func `a variable or a pattern may name a test`(line: String, isStep: Bool) throws {
    let process = try require(TestProcess(arguments: ["./test_a.sh"]))
    try expectEqual(require(ShellCode(line, isScript: false)).origin(of: process) == .step, isStep)
  }

  @Test(arguments: ["if true", "a )", "a && && b", "case", String(repeating: "( ", count: 30_000)])
  func `code that is not understood says nothing`(script: String) {
    expectNil(ShellCode(script, isScript: true))
  }
}
