import Foundation
import TesterSupport
import Testing

@Suite(.threaded) struct ImageCommandTests {
  /// Runs a script in a new folder that has a root as `root` and `root.tar`.
  private func run(_ script: String) throws -> (code: Int32, text: String) {
    let folder = TestPath.temporary()
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let start = """
      export EDDY_IMAGES=images PATH="\(Files.executable("")):$PATH"
      mkdir -p root/bin; echo text > root/bin/a; tar -C root -cf root.tar .
      """
    return try output(of: "/bin/sh", ["-ec", "\(start)\n\(script)"], in: folder)
  }

  @Test func imagesAreAddedListedAndRemoved() throws {
    let (code, text) = try run(
      """
      eddy image add root.tar; eddy image add root a:1; eddy image add b:2 root; gzip < root.tar | eddy image add - --name c
      eddy image remove a:1; eddy image list | cut -d ' ' -f 1 | xargs; eddy image remove a:1
      """)
    expectPrefix(text, "Added root:latest: 2 files, 1 kB, sha256:")
    expectContains(text, "Removed a:1\nname b:2 c:latest root:latest\n")
    expectEqual(code, 254)
    expectContains(text, "image a:1 not found")
  }

  @Test func `a sync without an engine names the image and the engines`() throws {
    let (code, text) = try run(
      """
      echo 'services: {a: {image: "x:1"}}' > compose.yaml
      PATH=\(Files.executable("")) eddy image sync
      """)
    expectEqual(code, 255)
    expectContains(text, "x:1: no container engine works: docker is not installed")
  }

  @Test func addsAtTheSameTimeAllCount() throws {
    let result = try run(
      "for n in 1 2 3 4 5 6; do eddy image add root.tar a:$n > /dev/null & done; wait; eddy image list | wc -l"
    )
    expectEqual(result.text, "7\n")
  }

  @Test func aKilledAddLeavesNothing() throws {
    let result = try run(
      """
      mkfifo pipe; eddy image add - killed < pipe & exec 3> pipe
      head -c 2048 root.tar >&3; until [ -e images/.eddy-work/1 ]; do sleep 0.01; done; kill -9 $!; wait 2> /dev/null
      eddy image add root.tar > /dev/null; eddy image remove root > /dev/null; ls -A images
      """)
    expectEqual(result.text, "catalogue.json\n")
  }
}
