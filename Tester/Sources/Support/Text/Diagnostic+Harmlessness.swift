extension Diagnostic.Code {
  /// Why a note or a warning cannot hide a bug. If no reason fits a new one, it must be a gap in the run's evidence instead.
  package enum Harmlessness {
    /// It concerns a report, a stored file, or a command that gives no verdict.
    case outsideOfTheVerdict
    /// It only occurs beside a verdict or an exit code that already reports a problem.
    case notValid
    /// It follows from the user's flags.
    case requested
    /// Linux, Docker or Maelstrom allows what has happened, and the checks have seen its effects.
    case allowed
    /// It names a fault, a schedule or a rule that was neither tried nor requested.
    case limitOfTheSearch
    /// The check was complete, and it only describes that check.
    case describesTheCheck
  }

  package var harmlessness: Harmlessness {
    switch self {
    case .damagedLog, .dataNotKept, .exampleSecret, .execFailed, .execNotStarted, .execUnfinished,
      .execWithoutNode, .hostFiles, .hostPrograms, .ignoredFlags, .imageLabel, .imageNotSynced, .imageSync,
      .indexNotUpdated, .littleSpace, .logDiffers, .missingTool, .noLines, .noPorts, .nothingToShrink,
      .outsideVirtualTime, .partialRecording, .progressNotRecorded, .stepNotCaught, .stored,
      .unreadableMessages, .untimedLines:
      .outsideOfTheVerdict
    case .badArguments, .commandFailed, .endedEarly, .failureNotReplayed, .findingsNotWritten,
      .incompleteFiles, .jobNotStarted, .reportNotWritten, .runNotStored, .storedRunLimit, .sweepAborted,
      .unreadLine, .unreadOperations, .unusableOperations:
      .notValid
    case .awaitedServiceKilled, .composeFileNotTested, .faultAdvice, .knownFailure, .noClients,
      .oldFindings, .optionalServiceExited, .oversizedInput, .plan, .resuming, .shardsDiffer,
      .skippedPartitions, .testArrangement, .unusedFlag, .unusedNumber:
      .requested
    case .coarseClock, .composeFile, .delayedRelease, .earlyExit, .exitAfterDiskError, .expiredLeases,
      .failedControlCall,
      .ignoredClientOrder, .ignoredStateLines, .lateSetup, .neverSucceeded, .oddLine, .onlyLocalReads,
      .possibleDeadlock,
      .possiblyDequeued, .restartedByPolicy, .secondReply, .secondStart, .slowShutdown, .strayReply,
      .unansweredRequests, .uncleanShutdown, .unfinishedLine, .unhealthyStart, .virtualTime:
      .allowed
    case .ambiguousSeeds, .endedByTimeLimit, .faultsEndedEarly, .ignoredKeys, .inferredLogs,
      .missingEvidence, .missingRaftField, .noHealthCheck, .seedWithoutFaults, .skippedChecksums,
      .skippedCommands, .uncheckedRule, .unorderedStates, .unusedReplica, .waitingClients:
      .limitOfTheSearch
    case .certificateDate, .defaultModel, .ignoredFields, .ignoredInput, .inferredTotal,
      .knownFailureAbsent, .lastingFaults, .maelstromVerdict, .networkQueue, .noDriver, .omittedLines,
      .onlyHealthChecked, .remark, .replayDiffers, .replayNotCompared, .setupNotReported, .suiteFault,
      .testTotals, .unknownFields, .unreadableLines, .unusedCapacity, .versions:
      .describesTheCheck
    }
  }
}
