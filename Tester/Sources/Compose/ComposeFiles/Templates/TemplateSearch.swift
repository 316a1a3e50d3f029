import EddyProcess
import EddyServices
import EddyText

/// Finds the test templates of a cluster: those that `--test` names, or else those that its services have.
struct TemplateSearch {
  private let project: Project
  private let numbers: [String: Range<Int>]
  /// With the mounts of `--test`.
  private(set) var services: [ServiceDefinition]
  /// The folders that `--test` names and that hold commands.
  private var named: [TemplateFolder] = []
  /// The folders that were found in a folder of templates.
  private var found: [TemplateFolder] = []
  private var mounted: [Int: [ServiceFiles.Mount]] = [:]

  /// - Parameter tests: The values of `--test`.
  init(_ project: Project, _ cluster: Cluster, tests: [String]) throws {
    (self.project, numbers, services) = (project, cluster.numbers, cluster.definitions)
    for test in tests.uniqued() { try add(test) }
    let onDemand: [Int] = cluster.onDemandNumbers
    for number in services.indices where tests.isEmpty && !onDemand.contains(number) {
      found += try TemplateFolder.all(
        in: TemplateFolder.root, of: number, view: FileView(services[number].files))
    }
  }

  private mutating func add(_ test: String) throws {
    func problem(_ sentence: String) -> Problem { Problem("--test \(test): \(sentence)") }
    guard case (let name, let folder?) = test.cut(at: ":"), !folder.isEmpty else {
      throw problem("must be SERVICE:DIR. Services: \(services.map(\.name).listed)")
    }
    guard let targets = numbers[name] ?? services.firstIndex(where: { $0.name == name }).map({ $0..<$0 + 1 })
    else {
      throw problem("unknown service \(name.quoted). Services: \(services.map(\.name).listed)")
    }
    // No shell expands a `~` behind the colon.
    let beside = try Value(.text(folder), at: project.start).path(project.variables)
    let source = [folder, beside].first(where: Paths.isFolder).flatMap(Paths.real)
    for number in targets {
      var view = FileView(source == nil ? services[number].files : ServiceFiles())
      var path = source ?? Paths.join("/", folder)
      guard source != nil || folder.isAbsolute,
        let entries = try TemplateFolder.entries(of: path, in: view)
      else {
        let other = folder.isAbsolute ? "in service \(name)" : "next to \(project.start.file)"
        throw problem("directory \(folder) not found, either on the host or \(other)")
      }
      guard !entries.isEmpty else { throw problem("the directory contains no test commands") }
      let holdsTemplates =
        try !entries.contains { TemplateFolder.kind(of: $0) != nil }
        && entries.contains { try view.entries(of: Paths.join(path, $0)) != nil }
      let own = path.pathNames.last ?? "main"
      if let source {
        path = holdsTemplates ? TemplateFolder.root : Paths.join(TemplateFolder.root, own)
        guard mount(ServiceFiles.Mount(.path(source), at: path, isReadOnly: true), in: number) else {
          throw problem("another --test directory is already mounted at \(path) in service \(name)")
        }
        view = FileView(services[number].files)
      }
      if holdsTemplates {
        found += try TemplateFolder.all(in: path, of: number, view: view)
      } else {
        named.append(TemplateFolder(name: own, service: number, path: path))
      }
    }
  }

  /// Mounts a folder over whatever the file mounts there. False if another folder of `--test` is there.
  private mutating func mount(_ mount: ServiceFiles.Mount, in number: Int) -> Bool {
    let own = mounted[number, default: []]
    if let other = own.first(where: { $0.target == mount.target }) { return other == mount }
    mounted[number] = own + [mount]
    func added(to mounts: [ServiceFiles.Mount]) -> [ServiceFiles.Mount] {
      let kept: [ServiceFiles.Mount] = mounts.filter {
        own.contains($0) || $0.target.path(below: mount.target) == nil
      }
      return (kept + [mount]).sorted { $0.target < $1.target }
    }
    let service: ServiceDefinition = services[number]
    services[number].files.mounts = added(to: service.files.mounts)
    services[number].previous?.mounts = added(to: service.beforeUpgrade.files.mounts)
    return true
  }

  /// - Parameters:
  ///   - choice: The value of `--template`. Without it, the folders of commands that `--test` names are one template.
  ///   - hasSuite: Whether `--run` provides the driver.
  func templates(choice: String?, hasSuite: Bool) throws -> [TestTemplate] {
    let folders =
      found
      + named.map {
        TemplateFolder(name: choice == nil ? named[0].name : $0.name, service: $0.service, path: $0.path)
      }
    let names = folders.map(\.name).uniqued().sorted()
    if let choice, !names.contains(choice) {
      let others =
        names.isEmpty ? "No service has a template in \(TemplateFolder.root)" : "Templates: \(names.listed)"
      throw Problem("--template \(choice): unknown template. \(others)")
    }
    let views = services.map { FileView($0.files) }
    let parts = Dictionary(grouping: folders, by: \.name)
    return try names.filter { $0 == choice ?? $0 }.compactMap { name in
      var seen: Set<String> = []
      let commands = try parts[name, default: []].filter { seen.insert("\($0.service)\($0.path)").inserted }
        .flatMap {
          try $0.commands(
            in: views[$0.service], serviceName: services[$0.service].name, notes: project.variables.notes)
        }
      guard !commands.isEmpty else {
        guard choice == nil else {
          throw Problem("--template \(name): the template contains no test commands")
        }
        project.variables.notes.add("ignored template \(name): it contains no test commands")
        return nil
      }
      if !hasSuite, commands.allSatisfy({ [.first, .eventually, .finally].contains($0.kind) }) {
        project.variables.notes.add(
          "template \(name) has no driver or anytime_ command, so none of its commands run during faults"
        )
      }
      return TestTemplate(
        name: name, commands: commands.sorted { ($0.service, $0.path) < ($1.service, $1.path) })
    }
  }
}
