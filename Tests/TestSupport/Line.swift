/// The lines of the protocol that tests send.
package enum Line {
  package static let initialize = request(#""type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]"#)

  package static func echo(_ id: Int, _ payload: String = #""hi""#) -> String {
    request(#""type":"echo","msg_id":\#(id),"echo":\#(payload)"#)
  }

  package static func request(_ body: String) -> String { #"{"src":"c1","dest":"n1","body":{\#(body)}}"# }

  package static func reply(_ body: String) -> String { #"{"src":"n1","dest":"c1","body":{\#(body)}}"# }

  package static let initializeReply = reply(#""type":"init_ok","in_reply_to":1"#)

  package static func echoReply(_ id: Int, _ payload: String = #""hi""#) -> String {
    reply(#""type":"echo_ok","in_reply_to":\#(id),"echo":\#(payload)"#)
  }
}
