import EddyNode
import EddyRun
import Foundation
import TesterSupport
import Testing

@testable import EddyCommandLine

/// The short and the long help of `eddy`.
@Suite(.threaded) struct HelpTests {
  private static let root = CommandInfo(EddyCommand.self)!
  private static let commands = ([root] + root.subcommands + root.subcommands.flatMap(\.subcommands))
    .filter { $0.isListed || $0.name == "challenges" }
    .map { Array($0.path.dropFirst()) }

  private func info(_ command: [String]) throws -> CommandInfo {
    try require(CommandInfo(selectedBy: command, of: EddyCommand.self))
  }

  /// The description of a flag in the long help, on one line.
  private func description(of flag: String, in command: String) throws -> String {
    let lines = try eddy([command, "--help"]).text.split(separator: "\n")
    let rest = lines.drop { !$0.hasPrefix("  \(flag) <") }.dropFirst().prefix { $0.hasPrefix("      ") }
    return rest.map { $0.dropFirst(6) }.joined(separator: " ")
  }

  @Test(arguments: commands) func theShortHelpFitsOnAScreen(command: [String]) throws {
    let help = try eddy(command + ["-h"])
    let lines = help.text.split(separator: "\n", omittingEmptySubsequences: false).dropLast()
    expectEqual(help.code, 0)
    expectContains((5...60), lines.count)
    expectEqual(lines.filter { $0.count > 80 }, [])
  }

  @Test(arguments: commands) func theHiddenHelpHasEveryFlag(command: [String]) throws {
    let help = try eddy(command + ["--help-hidden"]).text
    let arguments = try info(command).arguments
    expectContains(help, "Usage: \((["eddy"] + command).joined(separator: " "))")
    expectEqual(arguments.map(\.synopsis).filter { !help.contains("\n  \($0)\n      ") }, [])
    expectLacks(help, "--planted-trap")
  }

  @Test(arguments: commands) func theLongHelpHasAtMost200Lines(command: [String]) throws {
    let info = try info(command)
    let help: String = HelpText(command: info, detail: HelpText.Detail.long).text
    let lines = help.split(separator: "\n", omittingEmptySubsequences: false)
    expectAtMost(lines.count, 200)
    expectEqual(lines.filter { $0.count > 80 }, [])
    let isComplete: Bool = help == HelpText(command: info, detail: .complete).text
    expectNotEqual(help.contains("--help-hidden"), isComplete)
  }

  @Test func theHelpCommandPrintsTheLongHelp() throws {
    try expectEqual(eddy(["help", "test"]).text, eddy(["test", "--help"]).text)
  }

  @Test(arguments: ["simulate", "test", "check"]) func everyFlagHasOneTopic(command: String) throws {
    let flags = try info([command]).arguments.compactMap(\.flag)
    let listed = HelpTopic.topics(of: command).flatMap { $0.entries(.complete) }
    expectGreater(flags.count, 10)
    expectEqual(flags.filter { flag in listed.count { $0 == flag } != 1 }, [])
  }

  @Test(arguments: ["simulate", "image"]) func aCommandPrintsTheVersionOfTheProgram(command: String) throws {
    try expectEqual(eddy([command, "--version"]).text, eddy(["--version"]).text)
  }

  @Test(arguments: [["check"], ["check", "--verbose"]])
  func aMissingArgumentShowsOnlyTheUsageOfItsCommand(arguments: [String]) throws {
    let text = try eddy(arguments).text
    expectContains(text, "\nUsage: eddy check [options] <")
    expectSuffix(text, "See 'eddy check --help' for more information.\n")
  }

  @Test func aUsageErrorShowsTheUsageOfItsCommand() throws {
    let result = try eddy(["test"])
    expectEqual(result.code, 254)
    expectPrefix(result.text, "error: ")
    expectContains(result.text, "\nUsage: eddy test [options]")
  }

  @Test func anErrorKeepsTextThatLooksLikeAUsage() throws {
    try expectContains(eddy(["check", "a\nUsage: b/c", "--check", "register"]).text, "No such file")
  }

  @Test func anAliasHasTheHelpOfItsCommand() throws {
    try expectContains(eddy(["image", "ls", "-h"]).text, "Usage: eddy image list")
  }

  @Test func helpAfterOtherFlagsIsThatOfTheCommand() throws {
    try expectEqual(eddy(["simulate", "-w", "echo", "-h"]).text, eddy(["simulate", "-h"]).text)
  }

  @Test(
    arguments: [
      ("--time-limit", "60", "20")
    ])
  func defaultsAreGivenForEachKindOfTarget(flag: String, usual: String, ofCompose: String) throws {
    let simulated = try description(of: flag, in: "simulate")
    expectContains(simulated, "(default: \(usual); in a Compose test")
    expectSuffix(simulated, ": \(ofCompose))")
    try expectSuffix(description(of: flag, in: "test"), "(default: \(usual))")
  }

  @Test func aFlagSaysWhichTargetsItIsNotFor() throws {
    try expectContains(description(of: "--node-count", in: "simulate"), "Not for Compose tests.")
    try expectLacks(description(of: "--node-count", in: "test"), "Compose")
  }

  @Test func theTesterPrintsThePackagesVersion() throws {
    #if DEBUG
      let isOptimized = false
    #else
      let isOptimized =
        optimizedPrograms != nil || ProcessInfo.processInfo.environment["EDDY_TEST_BUILD"] == nil
    #endif
    try expectEqual(
      eddy(["--version"]).text, EddyVersion.current + (isOptimized ? "\n" : " (not optimized)\n"))
  }
}
