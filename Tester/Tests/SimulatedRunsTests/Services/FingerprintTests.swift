import EddyServices
import EddySimulatedRuns
import TesterSupport
import Testing

@testable import EddyRunner

@Suite(.threaded) struct FingerprintTests {
  private func fingerprint(_ edit: (inout ServiceDefinition) -> Void) -> Fingerprint {
    var service = ServiceDefinition(name: "db", program: ServiceProgram(["echo"]))
    service.program.environment = ["HOSTNAME=db", "LANG=C.UTF-8", "PATH=/usr/bin"]
    service.host.aliases = ["fp-db-1"]
    service.healthCheck = HealthCheck(["true"])
    service.exitIsResult = true
    edit(&service)
    let project = ComposeProject(ServiceTest(Composition(name: "fp", services: [service])))
    return Fingerprint([Fingerprint.configuration: Fingerprint.configurationDigest(of: project, in: "/fp")])
  }

  @Test func eachSettingCounts() {
    let plain = fingerprint { _ in }
    var edited: [Fingerprint] = []
    edited.append(fingerprint { $0.stop.hasInit = true })
    edited.append(fingerprint { $0.memoryLimit = 1 << 30 })
    edited.append(fingerprint { $0.sparedFrom = .stop })
    edited.append(fingerprint { $0.restartsWith = ["api"] })
    edited.append(fingerprint { $0.disposableVolumes = ["data"] })
    edited.append(fingerprint { $0.host.qualifiedNames = ["db.back"] })
    edited.append(fingerprint { $0.previous = PreviousVersion(program: ServiceProgram(["old"])) })
    edited.append(fingerprint { $0.hasDefaultResolver = false })
    edited.append(fingerprint { $0.hasUnknownVolumes = true })
    edited.append(fingerprint { $0.restrictions.hasReadOnlyRoot = true })
    for other in edited {
      expectEqual(other.differences(from: plain), [Fingerprint.configuration])
    }
    let changed = fingerprint { $0.program.environment = [] }
    expectEqual(changed.differences(from: plain), [Fingerprint.configuration])
  }

  @Test func theSettingsOfTheProjectCount() {
    let service = ServiceDefinition(name: "db", program: ServiceProgram([]))
    var compositions: [Composition] = Array(repeating: Composition(name: "fp", services: [service]), count: 3)
    compositions[1].onDemand = [0]
    compositions[2].lossGroups = [LossGroup(any: 1, of: ["db"])]
    expectEqual(compositions.map(Fingerprint.settings), ["", " db on demand", #" 1 of ["db"]"#])
  }

  @Test func noSettingIsForgotten() {
    let service = ServiceDefinition(name: "db", program: ServiceProgram([]))
    let mount = ServiceFiles.Mount(.memory, at: "/")
    let values: [Any] = [
      service, service.host, service.stop, PreviousVersion(program: service.program), mount,
    ]
    let counts: [Int] = values.map { Mirror(reflecting: $0).children.count }
    // `hasExplicitRestart` and the names of versions are left out, because they change only messages.
    // `hiddenPaths` are only those of results, and `ownBindMounts` follow from the mounts.
    expectEqual(counts, [20, 7, 3, 9, 6], "Add the new field to Fingerprint.settings")
  }
}
