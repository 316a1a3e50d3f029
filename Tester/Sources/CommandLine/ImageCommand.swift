import ArgumentParser
import EddyEngine
import EddyEventLoop
import EddyImages
import EddyProcess
import EddyText

/// Keeps the root file systems that Compose files name.
struct ImageCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "image",
    abstract: "Manage the images that Compose tests use.",
    discussion: """
      Only 'eddy image sync' needs a container engine and network access. The image store is $EDDY_IMAGES if that is \
      set, otherwise $XDG_DATA_HOME/eddy/images or ~/.local/share/eddy/images.

        eddy image sync
        eddy image add redis.tar
        eddy image list
        eddy image remove redis:7
      """,
    subcommands: [Sync.self, Add.self, List.self, Remove.self])

  struct Add: ParsableCommand {
    static let configuration = CommandConfiguration(
      abstract:
        "Import an image into the image store.",
      discussion: """
          eddy image add redis.tar                 use the tags in the archive
          eddy image add ./rootfs app:dev
          docker save redis:7 | eddy image add -
        """)

    @Argument(
      help:
        """
        The archive or directory to import, or - for standard input. Accepts a 'docker save' archive, an OCI \
        layout, or a root file system (a directory or a tar archive).
        """,
      transform: FlagValue.path)
    var source: String

    @Argument(
      help: ArgumentHelp(
        "The name to give the image. Defaults to the archive's tags, or else to its file name.",
        valueName: "name"))
    var secondArgument: String?

    @Option(help: "The name to give the image (same as the second argument).")
    var name: String?

    func validate() throws {
      if name != nil, secondArgument != nil {
        throw ValidationError("specify the name either as an argument or with --name, not both")
      }
    }

    func run() throws {
      func exists(_ path: String) -> Bool { path == "-" || (try? FileSystem.realPath(path)) != nil }
      var (path, name) = (source, name ?? secondArgument)
      if let secondArgument, !exists(source), exists(secondArgument) {
        (path, name) = (secondArgument, source)
      }
      if path == "-", System.terminalWidth(of: 0) != nil {
        throw ValidationError(
          "standard input is a terminal. Pipe an archive into this command, or specify a file")
      }
      let (entries, notes) = try withStore { try $0.add(path, as: name) }
      let console = Console()
      for note in notes { console.print(.note(.imageLabel, note)) }
      for entry in entries { console.report("Added \(entry.name): \(entry.summary)") }
    }
  }

  struct List: ParsableCommand {
    static let configuration = CommandConfiguration(
      abstract: "List images with their digests, sizes and directories.", discussion: "  eddy image list",
      aliases: ["ls"])

    func run() throws {
      let (entries, console) = (try withStore { try $0.list() }, Console())
      if entries.isEmpty {
        return console.print(
          "The image store is empty. Run 'eddy image sync' in a Compose project, or 'eddy image add ARCHIVE'."
        )
      }
      let rows =
        [["name", "digest", "size", "directory"]]
        + entries.map { [$0.name, String($0.digest.suffix(64).prefix(12)), $0.size, $0.root] }
      let widths = (0..<3).map { column in rows.map { $0[column].count }.max() ?? 0 }
      for row in rows {
        console.report(
          zip(row, widths).map { $0.padded(to: $1 + 2) }.joined() + row[3])
      }
    }
  }

  struct Remove: ParsableCommand {
    static let configuration = CommandConfiguration(
      abstract: "Remove images from the image store.",
      discussion: """
        An image can have several names. Its files are deleted with the last one.

          eddy image remove redis:7
        """, aliases: ["rm"])

    @Argument(
      help: ArgumentHelp("An image name or digest, as shown by 'eddy image list'.", valueName: "image"))
    var images: [String]

    func run() throws {
      for image in images {
        for name in try withStore({ try $0.remove(image) }) { Console().report("Removed \(name)") }
      }
    }
  }
}

private func withStore<Value>(_ body: (ImageStore) throws -> Value) throws -> Value {
  do { return try body(ImageStore(variables: System.environment)) } catch { throw FileProblem("\(error)") }
}

extension ImageStore.Entry {
  var summary: String { "\(files == 1 ? "1 file" : "\(files) files"), \(size), \(digest)" }

  fileprivate var size: String {
    bytes < 10_000_000 ? "\((bytes + 999) / 1000) kB" : "\((bytes + 500_000) / 1_000_000) MB"
  }
}
