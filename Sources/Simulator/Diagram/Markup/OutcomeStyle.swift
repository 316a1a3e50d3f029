package import EddyRecords

/// How pictures show the end of an operation. The raw value is the class in style sheets.
package enum OutcomeStyle: String, CaseIterable {
  case ok
  /// A failure that correct nodes give too. It is not red, which would make their runs look broken.
  case legal
  case info, fail, open

  package init(_ operation: OperationSpan, _ legalAnswers: LegalAnswers) {
    guard let completion = operation.completion else {
      self = .open
      return
    }
    self =
      switch operation.outcome {
      case .ok: .ok
      case .fail: legalAnswers.contains(completion) ? .legal : .fail
      case .info, .invoke: .info
      }
  }

  /// The name in a legend.
  package var name: String {
    switch self {
    case .ok: "ok"
    case .legal: "failed (allowed)"
    case .info: "indeterminate"
    case .fail: "failed"
    case .open: "never completed"
    }
  }
}

extension Timeline {
  /// How pictures show the operation with this invocation.
  package func style(ofOperation invocation: Int) -> OutcomeStyle {
    OutcomeStyle(history.span(at: invocation), legalAnswers)
  }
}
