import TesterSupport
import Testing

/// Without root, writable layers need user.* attributes. ramfs lacks them, and tmpfs has them since Linux 6.6.
@Suite(.threaded, .needsNamespaces) struct ScratchDirectoryTests {
  @Test(arguments: [("tmpfs tmpfs", "/tmp"), ("ramfs tmpfs", "/mnt/own"), ("ramfs ramfs", "/var/tmp")])
  func servicesWriteToTheFirstDirectoryWithAttributes(fileSystems: String, expected: String) throws {
    let project = try ProjectFolder(services: "client: {command: touch /file}")
    let probe: String =
      "(echo 6.6; uname -r) | sort -CV && unshare -Urmpf --mount-proc mount -t ramfs none /mnt"
    guard try project.shell(probe).code == 0 else { return try skip("needs Linux 6.6 and user namespaces") }
    // The project and the program may be below /tmp, so both move. Eddy removes its files, which leaves a new mtime.
    try project.writeScript(
      "run",
      """
      set -e
      mount -t tmpfs none /mnt; mkdir /mnt/own /mnt/project
      cp compose.yaml /mnt/project; cp "$(command -v eddy)" /mnt; cd /mnt/project
      mount -t $1 none /tmp; mount -t $2 none /mnt/own; mount -t tmpfs none /var/tmp
      touch -d @0 /tmp /mnt/own /var/tmp
      TMPDIR=/mnt/own ../eddy simulate
      echo used: $(find /tmp /mnt/own /var/tmp -maxdepth 0 -newermt @1)
      """)
    let (code, text) = try project.shell("unshare -Urmpf --mount-proc ./run \(fileSystems)")
    expectEqual(code, 0, "\(text)")
    expectSuffix(text, "used: \(expected)\n")
  }
}
