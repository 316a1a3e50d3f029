/// Values by key or by version that each hold for one transaction, so that the next one starts afresh at no cost.
struct TransactionNotes<Value> {
  private var notes: [(transaction: Int, value: Value?)] = []

  subscript(number: Int, in transaction: Int) -> Value? {
    get { number < notes.count && notes[number].transaction == transaction ? notes[number].value : nil }
    set {
      while notes.count <= number { notes.append((-1, nil)) }
      notes[number] = (transaction, newValue)
    }
  }
}
