import EddyComposeFiles
import EddyServices
import Foundation
import TesterSupport
import Testing

@Suite(.threaded) struct TemplateTests {
  private let root = "/opt/antithesis/test/v1"

  /// The service `a` with the image in `root`, and `b` with the folder `v1` as its templates.
  private func project() throws -> ProjectFolder {
    let project = try ProjectFolder(
      "services: {a: {image: i, command: run}, b: {image: j, command: run, volumes: ['./v1:\(root)']}}")
    project.images = ["i": Image(root: project.path + "/root"), "j": Image(root: project.path + "/empty")]
    try project.scripts("v1/main/parallel_driver_put", "v1/other/anytime_look")
    return project
  }

  private func names(_ project: ProjectFolder) throws -> [String] {
    try project.read().templates.flatMap { template in
      template.commands.map { "\(template.name) \($0.service) \($0.name)" }
    }
  }

  @Test func templatesAreFoundInImagesAndMountsWithLinksWithinTheImage() throws {
    let project = try project()
    try project.scripts("root/tests/main/first_fill", "root/bin/check")
    try project.link("root/opt/antithesis/test/v1", to: "../../../../../../tests")
    try project.link("root/tests/main/finally_check", to: "/bin/check")
    for name in [
      "README", "main/helper_a", "main/helper_b/c", "main/.keep", "main/__pycache__/d", "helper_e/f",
    ] {
      try project.write("v1/" + name, "")
    }
    let main = ["main 0 finally_check", "main 0 first_fill", "main 1 parallel_driver_put"]
    try expectEqual(names(project), main + ["other 1 anytime_look"])
    try expectEqual(
      project.read().templates[0].commands[0], .init(.finally, service: 0, path: root + "/main/finally_check")
    )
    try project.write("v1/other/wrong", "")
    project.file.template = "main"
    try expectEqual(names(project), main)
    project.file.template = "mian"
    expectEqual(project.refusal, "--template mian: unknown template. Templates: main, other")
  }

  @Test func aNamedFolderIsMountedAndIsTheOnlyTemplate() throws {
    let project = try project()
    project.file.tests = ["a:v1/other"]
    try expectEqual(names(project), ["other 0 anytime_look"])
    let mount = ServiceFiles.Mount(.path(project.path + "/v1/other"), at: root + "/other", isReadOnly: true)
    try expectEqual(project.service().files.mounts, [mount])
    project.file.tests.append("b:\(project.path)/v1/main/")
    try expectEqual(names(project), ["other 0 anytime_look", "other 1 parallel_driver_put"])
    project.file.tests = ["a:v1"]
    try expectEqual(names(project), ["main 0 parallel_driver_put", "other 0 anytime_look"])
  }

  @Test func aNamedFolderMayBeInTheService() throws {
    let project = try project()
    try project.scripts("root/only-in-the-image/first_a")
    project.file.tests = ["a:/only-in-the-image"]
    try expectEqual(
      project.read().templates.map(\.commands),
      [
        [.init(.first, service: 0, path: "/only-in-the-image/first_a")]
      ])
    try expectEqual(project.notes().map { $0.contains("has no driver") }, [true])
  }

  @Test(arguments: [
    ("v1", "must be SERVICE:DIR"), ("x:v1", "unknown service"), ("a:none", "directory none not found"),
  ])
  func aWrongFlagIsRefused(flag: String, start: String) throws {
    let project = try project()
    project.file.tests = [flag]
    expectPrefix(project.refusal, "--test \(flag): \(start)")
  }

  @Test(arguments: [
    ("Finaly_a", "#!/bin/sh\n", 0o755, "did you mean finally_?"),
    ("first_a", "#!/bin/sh\n", 0o644, "chmod +x"),
    ("first_a", "#!/bin/sh\r\n", 0o755, "CRLF"), ("first_a", "\u{FEFF}#!/bin/sh\n", 0o755, "byte-order mark"),
    ("first_a", "true\n", 0o755, "must start with a shebang line, such as #!"),
  ])
  func aFileThatIsNoCommandIsNamed(name: String, text: String, mode: Int, cause: String) throws {
    let project = try project()
    try project.write("v1/main/" + name, text, mode: mode)
    expectPrefix(project.refusal, "v1/main/\(name) (\(root)/main/\(name) in service b): ")
    expectContains(project.refusal, cause)
  }

  @Test func aFolderInATemplateIsPassedOverUnlessItIsNamedAsACommand() throws {
    let project = try project()
    try project.write("v1/main/resources/a", "")
    try expectEqual(
      project.notes().map { $0.hasPrefix("ignored directory resources in template main") }, [true])
    try project.write("v1/main/first_a/a", "")
    expectContains(project.refusal, "must be an executable file")
  }

  @Test func aLinkInACircleIsNamed() throws {
    let project = try project()
    try project.link("v1/main/first_a", to: "first_a")
    expectPrefix(

      project.refusal, "\(root)/main/first_a in service b: the target of this symbolic link does not exist")
  }
}
