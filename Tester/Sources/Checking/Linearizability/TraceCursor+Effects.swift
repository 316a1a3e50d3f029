// The steps in which an operation of unknown outcome takes effect.

extension TraceCursor {
  /// Calls `take` with each kind of operation of unknown outcome that can take effect, writes first.
  ///
  /// A kind is left out if a pending operation of known outcome does the same: the two can be exchanged.
  func effectMoves(
    from configuration: Configuration<Slots>, _ uses: inout EffectUses, _ take: (SearchMove) -> Void
  ) {
    guard !effects.kinds.isEmpty else { return }
    guard uses.isExact else { return likelyEffects(from: configuration, &uses, take) }
    for value in [RegisterOperation.anyValue, configuration.value] {
      for kind in effects.kinds(expecting: value)
      where isLeft(kind, configuration, &uses) && isUseful(effects.kinds[kind], configuration)
        && isObserved(effects.kinds[kind].written, configuration, &uses)
      {
        take(.effect(kind: kind))
      }
    }
  }

  /// Calls `take` with the kinds that give the register a value that a pending operation needs, or else lead to such a kind.
  private func likelyEffects(
    from configuration: Configuration<Slots>, _ uses: inout EffectUses, _ take: (SearchMove) -> Void
  ) {
    guard let event else { return }
    func provide(_ value: Int32, _ uses: inout EffectUses) -> Bool {
      // A compare-and-set comes first, because a write can replace it later.
      for expected in [configuration.value, RegisterOperation.anyValue] {
        let effect: IndefiniteEffects.Kind = .init(expected: expected, written: value)
        guard let kind: Int = effects.index(of: effect), isLeft(kind, configuration, &uses) else { continue }
        if isUseful(effect, configuration) { take(.effect(kind: kind)) }
        return true
      }
      return false
    }
    func serve(_ slot: Int, _ uses: inout EffectUses) {
      let value: Int32 = operation(in: slot).expected
      guard !provide(value, &uses) else { return }
      for kind in effects.kinds(writing: value) where isLeft(kind, configuration, &uses) {
        _ = provide(effects.kinds[kind].expected, &uses)
      }
    }
    let (completing, observers): (Int, Slots) = (
      slot(of: event.operation), readers.union(swappers).subtracting(configuration.done)
    )
    if observers.contains(completing) { serve(completing, &uses) }
    observers.forEachSlot { slot in
      if operation(in: slot).expected != operation(in: completing).expected { serve(slot, &uses) }
    }
  }

  /// Whether an effect changes something that no pending operation of known outcome could.
  private func isUseful(_ effect: IndefiniteEffects.Kind, _ configuration: Configuration<Slots>) -> Bool {
    // A write of the value that the register has changes something only if it hides others.
    var isUseful: Bool =
      effect.written != configuration.value
      || !writers.subtracting(configuration.done).subtracting(configuration.hidden).isEmpty
    (effect.isWrite ? writers : swappers).subtracting(configuration.done).forEachSlot { slot in
      let operation: RegisterOperation = operation(in: slot)
      if operation.written == effect.written, operation.expected == effect.expected { isUseful = false }
    }
    return isUseful
  }
}
