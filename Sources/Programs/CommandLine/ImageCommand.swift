import ArgumentParser
import EddyEventLoop
import EddyImages
import EddyProcess

/// Keeps the root file systems that Compose files name.
struct ImageCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "image",
    abstract: "Unpacks, lists and removes the images that Compose files name.",
    discussion: """
      It needs neither Docker nor a network. The images are kept in $EDDY_IMAGES, or else in \
      $XDG_DATA_HOME/eddy/images or ~/.local/share/eddy/images.
      """,
    subcommands: [Add.self, List.self, Remove.self])

  struct Add: ParsableCommand {
    static let configuration = CommandConfiguration(
      abstract:
        "Unpacks a docker save archive, an OCI layout, or a root file system as a folder or an archive.",
      discussion: """
          eddy image add redis.tar                 under the tags that the archive has
          eddy image add ./rootfs app:dev
          docker save redis:7 | eddy image add -
        """)

    @Argument(help: "The archive or the folder; - for standard input.", transform: FlagValue.path)
    var source: String

    @Argument(
      help: ArgumentHelp(
        "The image's name (default: the archive's tags, or else the name of its file).", valueName: "name"))
    var secondArgument: String?

    @Option(help: "The same as the second argument.")
    var name: String?

    func validate() throws {
      if name != nil, secondArgument != nil { throw ValidationError("the name is given twice") }
    }

    func run() throws {
      func exists(_ path: String) -> Bool { path == "-" || (try? FileSystem.realPath(path)) != nil }
      var (path, name) = (source, name ?? secondArgument)
      if let secondArgument, !exists(source), exists(secondArgument) {
        (path, name) = (secondArgument, source)
      }
      if path == "-", System.terminalWidth(of: 0) != nil {
        throw ValidationError("standard input is a terminal, and no archive")
      }
      let (entries, notes) = try withStore { try $0.add(path, as: name) }
      let console = Console()
      for note in notes { console.print(note) }
      for entry in entries {
        let files = entry.files == 1 ? "1 file" : "\(entry.files) files"
        console.report("Added \(entry.name): \(files), \(entry.size), \(entry.digest)")
      }
    }
  }

  struct List: ParsableCommand {
    static let configuration = CommandConfiguration(
      abstract: "Lists the images with their digests and folders.", aliases: ["ls"])

    func run() throws {
      let (entries, console) = (try withStore { try $0.list() }, Console())
      if entries.isEmpty {
        return console.print("There are no images. 'eddy image add ARCHIVE' unpacks one.")
      }
      let rows =
        [["name", "digest", "size", "folder"]]
        + entries.map { [$0.name, String($0.digest.suffix(64).prefix(12)), $0.size, $0.root] }
      let widths = (0..<3).map { column in rows.map { $0[column].count }.max() ?? 0 }
      for row in rows {
        console.report(
          zip(row, widths).map { $0 + String(repeating: " ", count: $1 + 2 - $0.count) }.joined() + row[3])
      }
    }
  }

  struct Remove: ParsableCommand {
    static let configuration = CommandConfiguration(
      abstract: "Removes names. An image's files go with its last name.", aliases: ["rm"])

    @Argument(help: ArgumentHelp("A name or a digest, as the list shows them.", valueName: "image"))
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
  fileprivate var size: String {
    bytes < 10_000_000 ? "\((bytes + 999) / 1000) kB" : "\((bytes + 500_000) / 1_000_000) MB"
  }
}
