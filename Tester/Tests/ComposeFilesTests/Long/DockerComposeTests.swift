import EddyComposeFiles
import EddyServices
import Foundation
import TesterSupport
import Testing

@testable import ComposeFilesTests

/// Compares the reader with `docker-compose config`, on projects that Tester/Tests/Scripts/ComposeParity/generate.py writes.
@Suite(.threaded) enum DockerComposeTests {
  @Suite(.long) struct Long {
    private struct Case: Decodable {
      let files: [String]
      let envFiles: [String]
      let variables: [String: String]
      let name: String
      let services: [String: Service]
    }

    private struct Service: Decodable, Equatable {
      struct Health: Decodable, Equatable {
        let arguments: [String]
        let intervalMs: Int
        let retries: Int
      }

      struct Build: Decodable, Equatable {
        let context: String
        let dockerfile: String
        let target: String?
        let args: [String]
      }

      let image: String
      let arguments: [String]
      var environment: [String]
      let user: String?
      let workingDirectory: String
      let hostname: String
      let restart: String
      let healthCheck: Health?
      let dependencies: [String]
      let mounts: [String]
      let build: Build?
    }

    private static let root = TestPath.root.path
    /// Where .ci/install-tools puts it, or else on PATH.
    private static let dockerCompose =
      ("\(root)/.build/tools/bin:" + (ProcessInfo.processInfo.environment["PATH"] ?? ""))
      .split(separator: ":").map { "\($0)/docker-compose" }.first(where: FileManager.default.isExecutableFile)
    private static let count = ProcessInfo.processInfo.environment["EDDY_COMPOSE_PROJECTS"] ?? "100"

    private func compare(in directory: String) throws {
      let expected = try JSONDecoder().decode(
        Case.self, from: Data(contentsOf: URL(filePath: directory + "/case.json")))
      let paths = expected.files.map { "\(directory)/\($0)" }
      var file = ComposeFile(path: paths.first ?? directory)
      (file.overrides, file.variables) = (Array(paths.dropFirst()), expected.variables)
      file.environmentFiles = expected.envFiles.map { "\(directory)/\($0)" }
      // These paths begin at the working directory, which a test cannot change.
      file.variables["COMPOSE_ENV_FILES"] = expected.variables["COMPOSE_ENV_FILES"]?.split(separator: ",")
        .map { "\(directory)/\($0)" }.joined(separator: ",")
      let composition = try file.read { _ in Image(root: directory) }
      let outlines = try file.outline().services
      expectEqual(composition.name, expected.name, "\(directory)")
      expectEqual(composition.services.map(\.name).sorted(), expected.services.keys.sorted(), "\(directory)")
      for definition in composition.services {
        let image = try require(outlines.first { $0.name == definition.name }?.image)
        let fields = try [service(definition, image), require(expected.services[definition.name])].map {
          Mirror(reflecting: try withoutKnownDifferences($0, in: directory)).children
        }
        for (ours, docker) in zip(fields[0], fields[1]) {
          expectEqual(
            "\(ours.value)", "\(docker.value)", "\(ours.label ?? "") of \(definition.name) in \(directory)")
        }
      }
    }

    /// Docker Compose ignores `!reset` on a variable if the variables were a list or have been merged before, which
    /// contradicts its specification. It also keeps the carriage returns in an env file's multi-line values.
    private func withoutKnownDifferences(_ service: Service, in directory: String) throws -> Service {
      let files = try FileManager.default.subpathsOfDirectory(atPath: directory).filter { $0.hasSuffix("ml") }
      let text = try files.map { try String(contentsOfFile: "\(directory)/\($0)", encoding: .utf8) }.joined()
      var service = service
      service.environment = service.environment.filter {
        !text.contains("\($0.prefix { $0 != "=" }): !reset")
      }
      .map { $0.replacing("\r\n", with: "\n") }
      return service
    }

    private func service(_ definition: ServiceDefinition, _ image: ImageRequest) -> Service {
      let program = definition.program
      let restart =
        switch definition.restart {
        case .no: "no"
        case .always: "always"
        case .onFailure(let limit): "on-failure" + (limit.map { ":\($0)" } ?? "")
        }
      let conditions: [ServiceDefinition.Dependency.Condition: String] = [
        .started: "service_started", .healthy: "service_healthy",
        .completedSuccessfully: "service_completed_successfully",
      ]
      let mounts = definition.files.mounts.map { mount in
        let source =
          switch mount.source {
          case .path(let path), .host(let path), .layer(let path): "bind \(path)"
          case .volume(let name): "volume \(name)"
          case .memory: "tmpfs"
          case .text: "text"
          case .partialCopy: "copy"
          }
        return "\(mount.target) \(source) \(mount.isReadOnly ? "ro" : "rw")"
      }
      return Service(
        image: image.name, arguments: program.arguments,
        environment: program.environment.filter { !$0.hasPrefix("PATH=") && !$0.hasPrefix("HOSTNAME=") }
          .sorted(),
        user: program.user, workingDirectory: program.workingDirectory, hostname: definition.host.name,
        restart: restart,
        healthCheck: definition.healthCheck.map {
          .init(arguments: $0.arguments, intervalMs: Int($0.interval / .milliseconds(1)), retries: $0.retries)
        },
        dependencies: definition.dependencies.map {
          "\($0.service) \(conditions[$0.condition] ?? "") \($0.isRequired ? "required" : "optional")"
        }.sorted(),
        mounts: mounts.sorted(),
        build: image.build.map {
          .init(
            context: $0.context, dockerfile: $0.dockerfile ?? "Dockerfile", target: $0.target,
            args: $0.arguments)
        })
    }

    @Test(.enabled(if: dockerCompose != nil, "docker-compose is not installed"))
    func `generated projects are read as Docker Compose reads them`() throws {
      let folder = try ProjectFolder()
      let output = folder.path + "/projects"
      let generator = try Process.run(
        URL(filePath: "/usr/bin/env"),
        arguments: [
          "python3", "-B", "\(Self.root)/Tester/Tests/Scripts/ComposeParity/generate.py",
          Self.dockerCompose ?? "", output,
          Self.count,
        ])
      generator.waitUntilExit()
      try requireEqual(generator.terminationStatus, 0)
      let names = try FileManager.default.contentsOfDirectory(atPath: output)
      expectTrue(!names.isEmpty)
      for name in names {
        #expect(throws: Never.self, "project \(name)") { try compare(in: "\(output)/\(name)") }
      }
    }
  }
}
