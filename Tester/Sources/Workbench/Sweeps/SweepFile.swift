package import EddyEventLoop
import EddyHistory
import EddyNode
import EddyProcess
import EddyRun
package import EddyRunner
import EddyServices
import EddyStore
package import EddyVerdicts
import EddyWire

/// The file of a sweep, which grows while it runs: what it is, each finding as it comes, and the seeds that are done.
///
///     {"sweep":"eddy simulate -w broadcast --swarm","version":"0.2.0","seeds":[1,1000],"part":[1,500],"inputs":{}}
///     {"seed":17,"kind":"failing","text":"workload: 3 lost","command":"eddy simulate …"}
///     {"seed":17,"command":"eddy simulate …","checks":[{"kind":"always","name":"balance","count":2,"passes":2}]}
///     {"seed":17,"evidence":{"items":[{"kind":"fault","name":"--nemesis kill","count":2,"need":"run"}]}}
///     {"done":[1,50]}
///
/// A sweep that was interrupted, whatever ended it, goes on with the seeds that are not done. So these may be found twice.
package struct SweepFile {
  /// What a sweep is: a file has one.
  package struct Title: Equatable {
    /// The command without the flags that say which seeds to run, and how.
    var command: String
    /// The words of that command after the program's name.
    var arguments: [String]
    /// Whether each seed has a plan of its own.
    var areDrawn: Bool
    var version = EddyVersion.current
    /// The seeds of the whole sweep, and of the part that the file is about.
    var seeds: SeedRanges
    var part: SeedRanges
    /// What was tested; nil in a file of an earlier version.
    package var inputs: Fingerprint?
    /// The same and the command, independent of the machine. Files without it are compared by ``inputs``.
    package var identity: Fingerprint?
    package var knownFailures: [String] = []
    /// The faults of `--suite` after the last of ``seeds``, in sentences.
    package var omissions: String?
    /// The names of the faults of `--suite`, from seed 1 on.
    package var faultNames: [String] = []
    package var sites: [SiteTrial] = []
  }

  /// Why a file is not that of a sweep.
  package struct Problem: Error, CustomStringConvertible { package let description: String }

  let path: String
  package let title: Title
  /// Whether lines can be appended: editors may save the file in other encodings, in which it can only be read.
  let isUTF8: Bool
  package private(set) var done = SeedRanges()
  /// The findings, each once, in the order of the seeds. A process that ended does not count if its seeds were run later.
  private(set) var findings: [SweepFinding] = []
  /// The runs that have assertions, commands or services. A seed may be there twice.
  private(set) var runs: [SeedChecks] = []
  private(set) var evidence: [SeedEvidence] = []
  /// The seeds that the sweep has added to those of its title, or has moved forward.
  private(set) var added: [UInt64] = []
  /// The messages with the causes of failures.
  private(set) var causes: [JobMessage] = []
  /// The message that `--budget` has ended the sweep, unless more seeds have run since.
  private(set) var budgetEnd: JobMessage?

  /// Reads a file.
  package init(path: String) throws(Problem) {
    let (bytes, text): ([UInt8], [UInt8])
    do {
      bytes = try FileSystem.bytes(of: path)
      text = try TextDecoder.utf8(bytes)
    } catch {
      throw Problem(description: "\(path): \(error)")
    }
    isUTF8 = bytes.suffix(text.count).elementsEqual(text)
    let lines = text.split(separator: UInt8(ascii: "\n"))
    guard let first = lines.first.flatMap(JSONFields.init), let title = Title(first.upgradedTitle) else {
      throw Problem(
        description: "\(path) is not a findings file: its first line does not describe a sweep")
    }
    (self.path, self.title) = (path, title)
    var (done, findings) = ([ClosedRange<UInt64>](), [SweepFinding]())
    for (number, line) in lines.enumerated().dropFirst() {
      // A line that was cut off says nothing that the seeds run again do not say.
      guard let fields = JSONFields(line) else { continue }
      switch JobMessage(stored: fields) {
      case .done(let range)?:
        done.append(range)
        budgetEnd = nil
      case .outOfTime(let gap)?: budgetEnd = .outOfTime(gap: gap)
      case .finding(let finding)?: findings.append(finding)
      case .next(let seeds, _)?: added += seeds
      case .checks(let run)?: runs.append(run)
      case .evidence(let run)?: evidence.append(run)
      case .explained(let seed, let failure, let cause)?:
        causes.append(.explained(seed: seed, failure: failure, cause: cause))
      default:
        throw Problem(
          description: "\(path), line \(number + 1): the line is not a finding or a range of finished seeds")
      }
    }
    let ranges = SeedRanges(done)
    self.done = ranges
    self.findings = findings.merged(done: ranges)
    evidence += derivedEvidence
  }

  /// Whether the results of two files may be added up.
  func merges(with other: SweepFile) -> Bool {
    let names: [String] = title.differences(from: other.title)
    let overlaps: Bool = title.part.overlaps(other.title.part)
    guard title.identity != nil, other.title.identity != nil else {
      return mergesWithoutIdentity(with: other)
    }
    // CI often builds the images once for each shard.
    return names.allSatisfy { !overlaps && $0.hasPrefix(SweepIdentity.builtImage) }
  }
}

extension SweepFile.Title {
  /// The title of a sweep of this program.
  package init(arguments: [String], areDrawn: Bool, seeds: SeedRanges, part: SeedRanges, inputs: Fingerprint)
  {
    assert(seeds.missing(from: part).ranges.isEmpty, "a shard has only seeds of its sweep")
    self.init(
      command: ThisProgram.command(arguments), arguments: arguments, areDrawn: areDrawn, seeds: seeds,
      part: part,
      inputs: inputs)
  }

  fileprivate init?(_ fields: JSONFields) {
    guard let command = fields.text("sweep"), let version = fields.text("version"),
      let seeds = fields.seeds("seeds"), seeds.count > 0, let part = fields.seeds("part")
    else { return nil }
    let arguments: [String] = fields.value("arguments")?.strings ?? []
    let areDrawn: Bool = fields.value("swarm") == true
    self.init(
      command: command, arguments: arguments, areDrawn: areDrawn, version: version, seeds: seeds, part: part)
    knownFailures = fields.value("known-failures")?.strings ?? []
    omissions = fields.text("left-out")
    faultNames = fields.value("suite-faults")?.strings ?? []
    sites = (fields.value("sites")?.elements ?? []).compactMap(SiteTrial.init(json:))
    inputs = Fingerprint(json: fields.value("inputs"))
    identity = Fingerprint(json: fields.value("identity"))
  }

  /// The names of what two sweeps have tested differently.
  func differences(from other: Self) -> [String] {
    let names: [String] = version == other.version ? [] : ["Eddy's version"]
    guard let identity, let theirs = other.identity else {
      return names + differencesWithoutIdentity(from: other)
    }
    return names + identity.differences(from: theirs)
  }

  /// Why a sweep with another title cannot continue in this file, as the rest of a sentence; nil if it can.
  fileprivate func conflict(with other: Self) -> String? {
    let changed: [String] = differences(from: other)
    if changed.contains(SweepIdentity.command) {
      return "for another command (\(command)). Use another file."
    }
    if version != other.version { return "from eddy \(version). Use another file." }
    if seeds != other.seeds || part != other.part {
      let range: String = part.count == 0 ? "none" : "\(part.bounds.lowerBound)..\(part.bounds.upperBound)"
      return "for other seeds (\(range)). Use another file."
    }
    if knownFailures != other.knownFailures.map(\.masked) {
      return "from before the known failures changed. Remove the file, or use another file."
    }
    guard !changed.isEmpty else { return nil }
    return "from before \(changed.enumerated(limit: 4)) changed. Remove the file, or use another file."
  }

  fileprivate var json: String {
    let command = RawJSON(string: command)
    let digests: JSONValue = (inputs ?? Fingerprint([:])).json
    let portable: String = identity.map { ",\"identity\":\($0.json)" } ?? ""
    let words = JSONValue.array(arguments.map { JSONValue.string($0) })
    let known = knownFailures.isEmpty ? "" : ",\"known-failures\":\(JSONValue(strings: knownFailures))"
    let faults: String = faultNames.isEmpty ? "" : ",\"suite-faults\":\(JSONValue(strings: faultNames))"
    let walk: String = sites.isEmpty ? "" : ",\"sites\":\(JSONValue.array(sites.map(\.json)))"
    let rest: String = omissions.map { ",\"left-out\":\(RawJSON(string: $0))" } ?? ""
    return """
      {"sweep":\(command),"version":"\(version)","seeds":\(seeds.json),\
      "part":\(part.json),"inputs":\(digests)\(portable),"arguments":\(words),"swarm":\(areDrawn)\(known)\(rest)\(faults)\(walk)}
      """
  }
}

extension Fingerprint {
  fileprivate init?(json: JSONValue?) {
    guard case .object(let digests)? = json else { return nil }
    self.init(Dictionary(digests.map { ($0.key, $0.value.text ?? "") }) { _, last in last })
  }

  fileprivate var json: JSONValue {
    .object(JSONObject(digests.sorted { $0.key < $1.key }.map { ($0.key, JSONValue.string($0.value)) }))
  }
}

extension SeedRanges {
  /// An array with the first and the last seed of each range, as ``JSONFields/seeds(_:)`` reads it.
  fileprivate var json: String {
    "[\(ranges.map { "\($0.lowerBound),\($0.upperBound)" }.joined(separator: ","))]"
  }
}

/// Writes the file of a sweep.
package final class SweepRecorder {
  private let path: String
  private let file: Descriptor
  /// What the file had when it was opened; nil for a new one.
  package let earlier: SweepFile?
  /// The first error; nil if there was none.
  package private(set) var problem: Errno?

  /// Opens a file to go on with it, or makes a new one. Throws if it is that of another sweep.
  package init(path: String, _ title: SweepFile.Title) throws(SweepFile.Problem) {
    self.path = path
    // Of a sweep that was killed at once, the first line may be cut off.
    let length = (try? FileSystem.length(of: path)) ?? 0
    let start = length > 0 && length <= title.json.masked.utf8.count ? try? FileSystem.bytes(of: path) : nil
    let isCutOff = start.map { title.json.masked.utf8.starts(with: $0) } ?? false
    earlier = length > 0 && !isCutOff ? try SweepFile(path: path) : nil
    guard earlier?.isUTF8 != false else {
      throw SweepFile.Problem(
        description: "\(path) is saved as UTF-16. Save it as UTF-8 to resume the sweep.")
    }
    if let conflict = earlier?.title.conflict(with: title) {
      throw SweepFile.Problem(description: "\(path) contains findings \(conflict)")
    }
    do throws(Errno) { file = try FileSystem.open(path, for: isCutOff ? .replace : .append) } catch {
      throw SweepFile.Problem(description: "\(path): \(error)")
    }
    // A line that was cut off stays alone.
    write(earlier == nil ? title.json : "")
  }

  func append(_ message: JobMessage) { write(message.json) }

  private func write(_ line: String) {
    guard problem == nil else { return }
    do throws(Errno) { try file.writeMasked(line + "\n") } catch { problem = error }
  }
}
