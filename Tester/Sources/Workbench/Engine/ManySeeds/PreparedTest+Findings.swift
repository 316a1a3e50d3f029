import EddyHistory
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns
import EddySweeps

extension PreparedTest {
  /// Opens the file of `--findings`. The warnings are on the results that it already has.
  func openFindings(of part: SeedRanges, among seeds: SeedRanges, _ observer: any TestObserver) throws -> (
    SweepRecorder?, warnings: [Diagnostic]
  ) {
    guard let path = request.sweep.findings else { return (nil, []) }
    let target: Target = try runner.wholeTarget()
    let inputs = Fingerprint(of: target, ignoring: request.outputs, isPortable: true)
    var title = SweepFile.Title(
      arguments: request.identityOfSweep, areDrawn: request.isDrawn, seeds: seeds,
      part: part,
      inputs: inputs)
    title.identity =
      SweepIdentity(of: target, inputs: inputs, arguments: request.identityOfSweep).fingerprint
    title.knownFailures = knownFailures
    title.faultNames = source.faultNames
    title.sites = planner.sites?.trials ?? []
    title.omissions = source.omissions { $0 <= seeds.bounds.upperBound }
    let recorder: SweepRecorder
    do throws(SweepFile.Problem) { recorder = try SweepRecorder(path: path, title) } catch {
      throw FileProblem("--findings: \(error)")
    }
    guard let earlier = recorder.earlier, earlier.done.count > 0 else { return (recorder, []) }
    observer.print(
      .note(
        .resuming, "resuming from \(path), which has the results of \(earlier.done.count.counted("seed")).")
    )
    var unchecked: [Diagnostic] = (title.inputs?.oversizedInputs ?? []).map {
      Diagnostic.warning(
        .oversizedInput,
        "\($0) has more than \(Fingerprint.entryLimit.grouped) files, so Eddy cannot tell whether it has changed."
      )
    }
    if target.project?.test.composition.hostCommand != nil {
      let text: String =
        "for a command on the host, Eddy compares only scripts and programs. "
        + "If other files or your shell's variables have changed, delete \(path)."
      unchecked.append(.warning(.oversizedInput, text, about: "host"))
    }
    return (recorder, unchecked + [hasPrograms ? earlier.warningOnAge : nil].compactMap(\.self))
  }
}
