package import EddyWire

/// `lin-kv`: linearizable. Every request sees the effects of all requests handled before it.
package struct LinearizableKV: Service {
  package static let name = "lin-kv"

  private var values: [CanonicalJSON: RawJSON] = [:]

  package init() {}

  package mutating func handle(
    _ request: Message, from client: String, _ random: inout SeededGenerator
  ) throws(RPCError) -> ServiceReply {
    let request = try KeyValueRequest(request, missing: .null)
    let effect = request.effect(on: values[request.key])
    if let written = effect.written { values[request.key] = written }
    return ServiceReply(try effect.reply.get())
  }
}
