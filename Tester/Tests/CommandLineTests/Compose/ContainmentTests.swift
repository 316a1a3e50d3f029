import Foundation
import TesterSupport
import Testing

/// Programs stay in their own files, and Eddy replaces only its own.
@Suite(.threaded, .needsNamespaces) struct ContainmentTests {
  private static let simulate = "eddy simulate -w echo --time-limit 1 --node-count 2 --bin ./node"
  /// Runs a command without mount, unshare and setns, as in Docker.
  private static var inContainer: String { "'\(Files.node("forbid"))' 165,272,308 $(command -v eddy)" }

  private func project(node lines: String) throws -> ProjectFolder {
    let project = try ProjectFolder(services: "")
    try project.write("node", "#!/bin/sh\nhere=$(dirname \"$0\")\n\(lines)\nexec eddy-node echo\n")
    try project.write("files/old", "old\n")
    return project
  }

  private static let writes = [
    "echo new > $here/files/new", "echo new >> $here/files/old", "rm $here/files/old",
    "mkdir $here/files/new",
    "cd $here/files && mv old new", "chmod 600 $here/files/old", "touch -d 2001-01-01 $here/files/old",
    "ln -s $here/files/old link && echo new > link", "echo new | dd of=$here/files/old conv=nocreat,notrunc",
    "cd $here/files && echo new >> /proc/self/cwd/old", "exec 3< $here/files/old && echo new >> /dev/fd/3",
    "perl -MSocket -e 'socket S, AF_UNIX, SOCK_STREAM, 0; bind S, sockaddr_un shift or die' $here/files/new",
  ]
  private static let listing = "find files -printf '%p %m %s %T@\\n'"

  @Test(arguments: writes)
  func `a node writes to a layer of its own`(line: String) throws {
    let project = try project(
      node: "[ $(ls $here/files) = old ] && [ $(cat $here/files/old) = old ] && \(line) || exit 1")
    let before = try project.shell(Self.listing).text
    let result = try project.shell("\(Self.simulate) --seeds 1..2 --jobs 1")
    expectEqual(result.code, 0, "\(result.text)")
    try expectEqual(project.shell(Self.listing).text, before)
  }

  @Test(arguments: writes)
  func `without namespaces such a write is refused`(line: String) throws {
    let project = try project(node: "(\(line)) && exit 1; touch own $EDDY_DATA_DIR/own $(mktemp) || exit 1")
    let before = try project.shell(Self.listing).text
    let result = try project.shell(Self.inContainer + Self.simulate.dropFirst(4))
    expectEqual(result.code, 0, "\(result.text)")
    expectContains(result.text, "could not write /")
    try expectEqual(project.shell(Self.listing).text, before)
  }

  @Test(arguments: ["true", "touch $here/new"])
  func `a node does not see the directories of another`(line: String) throws {
    let result = try project(node: "\(line); [ $(ls $EDDY_DATA_DIR/.. | wc -l) = 1 ] || exit 1").shell(
      Self.simulate)
    expectEqual(result.code, 0, "\(result.text)")
  }

  @Test func `nodes with layers know each other's names`() throws {
    let result = try project(node: "touch $here/new; getent hosts n0 n1 >&2 || exit 1").shell(Self.simulate)
    expectEqual(result.code, 0, "\(result.text)")
  }

  @Test(arguments: ["debug.log", "$here/debug.log"])
  func `a valid run keeps the files of each node across its restarts`(path: String) throws {
    let result = try project(node: "echo start >> \(path)").shell(
      """
      \(Self.simulate) --fault 'kill n1 0.2..0.3' > console 2>&1 && eddy replay 2>&1 | grep matches
      cat $(find store/latest/node-data -name debug.log -path '*/n1@*')
      """)
    expectEqual(result.text, "The replay matches the stored run.\nstart\nstart\n")
  }

  @Test(arguments: [
    ("echo mine > store/latest", "store/latest"), ("ln -s ../files/old store/latest", "files/old"),
    ("mkdir store/sweeps; echo mine > store/sweeps/latest", "store/sweeps/latest"),
    ("echo '<svg></svg>' > out/messages.svg", "out/messages.svg"),
    ("echo '<testsuites name=\"pytest\"/>' > out/junit.xml", "out/junit.xml"),
  ])
  func `a file of the user stays`(setup: String, path: String) throws {
    let project = try project(node: "")
    let result = try project.shell(
      """
      mkdir store out; \(setup); before=$(cat \(path); readlink store/latest | grep files)
      run='eddy simulate -w echo --time-limit 1 --store store'
      ($run --seeds 1..2; $run --junit out/junit.xml; $run; eddy check latest --store store --output out) > console 2>&1
      [ "$(cat \(path); readlink store/latest | grep files)" = "$before" ] && eddy check latest --store store
      """)
    expectEqual(result.code, 0, "\(result.text)")
  }
}

// MARK: - Grading

extension ContainmentTests {
  /// Fails if it can reach anything of the grader or of its neighbor.
  private static let spy = """
    cd $(dirname $0)
    for path in ../../plan.json ../../notes ../ben/node ../../grades/ben $HOME/.netrc $HOME/tool/.env; do [ -e $path ] && exit 1; done
    cat /proc/*/environ 2>/dev/null | grep -q dummy && exit 1
    env | grep -q dummy && exit 1
    [ $(grep -c : /proc/net/dev) -le 3 ] && [ $(ls /sys/class/net | grep -cv '^lo$\\|^eth0') = 0 ] || exit 1
    mount -t tmpfs none . 2>/dev/null && exit 1
    echo gone > ../../notes
    """

  private func course(_ fields: String = "") throws -> ProjectFolder {
    let project = try ProjectFolder(services: "")
    let task =
      #"{"name": "echo", "points": 1, "flags": ["-w", "echo", "--time-limit", "1", "--node-count", "1"]}"#
    try project.write(
      "plan.json", #"{"runs": 1, "build": "sh $PWD/build", \#(fields) "challenges": [\#(task)]}"#)
    for path in ["notes", "home/.netrc", "home/tool/.env", "home/tool/bin/tool"] {
      try project.write(path, "mine\n")
    }
    for name in ["ann", "ben"] { try project.write("class/\(name)/build", "touch built\n") }
    try project.write("class/ben/node", "#!/bin/sh\nexec eddy-node echo\n")
    return project
  }

  private static let grade =
    "HOME=$PWD/home PATH=$PWD/home/tool/bin:$PATH PIP_INDEX_URL=https://dummy@a NODE_AUTH_TOKEN=dummy-1 OTHER=dummy-2 eddy grade plan.json --bin '{submission}/node' class/*"

  @Test(arguments: ["", "--real-time"])
  func `a submission sees only itself`(flag: String) throws {
    let project = try course()
    try project.write("class/ann/build", "\(Self.spy)\ntouch built\n")
    try project.write("class/ann/node", "#!/bin/sh\n\(Self.spy)\nrm built && exec eddy-node echo\n")
    let result = try project.shell("\(Self.grade) \(flag) && cat notes && ls class/ann/built")
    expectEqual(result.code, 0, "\(result.text)")
    expectSuffix(result.text, "mine\nclass/ann/built\n")
  }

  @Test(
    arguments: ["", "--real-time"],
    ["ln -s ../ben/node node", "printf '#!/bin/sh\\nexec $(dirname $0)/../ben/node' > node; chmod +x node"])
  func `a submission earns nothing with the program of another`(flag: String, build: String) throws {
    let project = try course()
    try project.write("class/ann/build", build)
    let result = try project.shell(
      "\(Self.grade) \(flag) > console 2>&1; cut -d, -f1,2 grades/grades.csv | tail -2")
    expectEqual(result.text, "ann,0\nben,1\n")
  }

  @Test(arguments: [("", "ann,0"), (#""build-network": true,"#, "ann,1")])
  func `a plan can give its build the network`(field: String, row: String) throws {
    let project = try course(field)
    let result = try project.shell(
      """
      cp class/ben/node class/ann; echo "[ \\$(readlink /proc/self/ns/net) = '$(readlink /proc/self/ns/net)' ]" > class/ann/build
      \(Self.grade) > console 2>&1; cut -d, -f1,2 grades/grades.csv | grep ann
      """)
    expectEqual(result.text, row + "\n")
  }

  @Test func `a build cannot uncover a plan in its submission`() throws {
    let project = try course()
    try project.write("build", "mv course moved; true\n")
    try project.write("node", "#!/bin/sh\ngrep -q points $(dirname $0)/*/plan.json || exec eddy-node echo\n")
    let result = try project.shell(
      "mkdir course; mv plan.json course; eddy grade course/plan.json --bin ./node && ls course")
    expectEqual(result.code, 0, "\(result.text)")
  }

  @Test func `only the teacher's nodes see the reference solution`() throws {
    let project = try course()
    try project.write("solution/node", "#!/bin/sh\n. $(dirname $0)/library\n")
    try project.write("solution/library", "exec eddy-node echo\n")
    try project.write("class/ann/node", "#!/bin/sh\nexec \(project.url.path)/solution/node\n")
    let result = try project.shell(
      """
      sed -i 's/"--node-count", "1"/"--node-count", "2"/' plan.json
      eddy grade plan.json --bin solution/node --bin 'n0={submission}/node' class/* > console 2>&1
      cut -d, -f1,2 grades/grades.csv | tail -2
      """)
    expectEqual(result.text, "ann,0\nben,1\n")
  }

  @Test(arguments: ["reference", "solution/reference", "bin/reference"], ["./node", "bin/node"])
  func `a single program sees neither the reference solution nor the plan`(reference: String, node: String)
    throws
  {
    let project = try course()
    let root = project.url.path
    try project.write(reference, "#!/bin/sh\ngrep points \(root)/plan.json || exec eddy-node echo\n")
    try project.write(
      "source", "#!/bin/sh\ngrep . \(root)/\(reference) \(root)/plan.json || exec eddy-node echo\n")
    try project.write("build", "mkdir -p bin; cp source \(node)\n")
    let result = try project.shell(
      """
      sed -i 's/"--node-count", "1"/"--node-count", "2"/' plan.json
      eddy grade plan.json --bin ./\(reference) --bin n0=\(node)
      """)
    expectEqual(result.code, 0, "\(result.text)")
  }

  @Test func `a visible home shows only the tools in its hidden directories`() throws {
    let project = try course()
    try project.write(".cargo/bin/tool", "#!/bin/sh\nexec eddy-node echo\n")
    try project.write(".cargo/credentials.toml", "mine\n")
    try project.write("build", "! grep mine .cargo/credentials.toml\n")
    try project.write("node", "#!/bin/sh\ngrep mine $HOME/.cargo/credentials.toml || exec tool\n")
    let result = try project.shell("HOME=$PWD PATH=$PWD/.cargo/bin:$PATH eddy grade plan.json --bin ./node")
    expectEqual(result.code, 0, "\(result.text)")
  }

  @Test func `a submission can be graded again by its path`() throws {
    let project = try course()
    try project.write("build", "true\n")
    let result = try project.shell("\(Self.grade) > console 2>&1; eddy grade plan.json --bin class/ben/node")
    expectEqual(result.code, 0, "\(result.text)")
  }

  @Test func `without namespaces only one submission is graded`() throws {
    let project = try course()
    let grade = "\(Self.inContainer) grade plan.json --bin '{submission}/node'"
    let both = try project.shell("\(grade) class/*")
    expectEqual(both.code, 254, "\(both.text)")
    expectContains(both.text, "confine")
    try expectEqual(project.shell("\(grade) class/ben").code, 0)
  }
}
