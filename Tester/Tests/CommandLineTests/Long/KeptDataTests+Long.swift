import TesterSupport
import Testing

@testable import CommandLineTests

extension KeptDataTests {
  @Suite(.long) struct Long {
    private let suite = KeptDataTests()

    /// Each file has other content, so that none is recognized by another.
    private let setup = """
      mkdir -p p/moved p/replaced; touch p/empty; ln -s /etc/passwd p/link
      for f in mode owner time open renamed linked same backup moved/a replaced/b away; do echo hunter2 $f > p/$f; done
      echo 1 > p/changed
      """
    private let script = """
      cd /app; chmod 600 mode empty; chown -h $(id -u) owner link; touch time; : >> open
      mv renamed renamed.2; ln linked linked.2; text=$(cat same); echo "$text" > same
      mv backup backup.1; echo new > backup; mv moved moved.2; mv replaced replaced.2; mkdir replaced; mv away /tmp/away
      echo 2 > changed; : > new
      """
    private static let withoutRoot = """
      cp "$(type -P eddy)" .
      $([ $UID != 0 ] || { chown -hR 4321:4321 .; echo setpriv --reuid 4321 --regid 4321 --clear-groups; }) ./eddy
      """

    @Test(arguments: [false, true], [false, true])
    func `only new content is stored`(isVolume: Bool, dropsRoot: Bool) throws {
      // The volume begins as a copy of the directory that it covers.
      let project = try suite.project(mounting: isVolume ? "'.:/all', 'data:/all/p'" : "'./p:/app'")
      let files: String = try suite.storedFiles(
        of: project, isVolume ? script.replacing("/app", with: "/all/p") : script, setup: setup,
        eddy: dropsRoot ? Self.withoutRoot : "eddy")
      let directory: String = isVolume ? "./app/volumes/all/p" : "./@shared/mounts/p"
      expectEqual(files, ["backup", "changed", "new"].map { "\(directory)/\($0)\n" }.joined())
    }

    @Test func `a directory with a large file can be renamed without root`() throws {
      let project = try suite.project(mounting: "'./p:/app'")
      let (code, text) = try project.shell(
        """
        touch script; mkdir -p p/old; yes | head -c 200M > p/old/large
        \(Self.withoutRoot) simulate --no-reruns --run 'app: mv /app/old /app/new' --seed 1
        """)
      expectEqual(code, 0, "\(text)")
    }

    @Test func `a command on the host stores only new content, and replays`() throws {
      let project = try ProjectFolder(services: "")
      try project.write(
        "script", "set -e\n\(script.replacing("/app", with: "p"))\ntouch /etc/hosts; exit 7\n")
      let text: String = try project.shell(
        "rm compose.yaml; \(setup); eddy simulate --run 'sh script' --seed 1"
      ).text
      expectContains(text, "exited with code 7")
      let files = try project.shell("find store/latest/node-data ! -type d -printf '%f\\n' | sort")
      expectEqual(files.text, "backup\nchanged\nnew\n")
      try expectContains(project.eddy("replay").text, "The replay matches")
    }
  }
}
