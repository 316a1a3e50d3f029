import EddyText

/// RESP, the protocol of Redis.
enum Redis {
  private static let setup: [Substring] =
    "AUTH CLIENT COMMAND HELLO INFO MULTI PING QUIT SCRIPT SELECT UNWATCH WATCH".split(separator: " ")
  /// The commands that Redis 7.0 flags as `readonly`, also in their subcommands, and `ECHO` and `TIME`.
  private static let reads: [Substring] = """
    BITCOUNT BITFIELD_RO BITPOS DBSIZE DUMP ECHO EVALSHA_RO EVAL_RO EXISTS EXPIRETIME FCALL_RO GEODIST \
    GEOHASH GEOPOS GEORADIUSBYMEMBER_RO GEORADIUS_RO GEOSEARCH GET GETBIT GETRANGE HEXISTS HGET HGETALL \
    HKEYS HLEN HMGET HRANDFIELD HSCAN HSTRLEN HVALS KEYS LCS LINDEX LLEN LOLWUT LPOS LRANGE MEMORY MGET \
    OBJECT PEXPIRETIME PFCOUNT PTTL RANDOMKEY SCAN SCARD SDIFF SINTER SINTERCARD SISMEMBER SMEMBERS \
    SMISMEMBER SORT_RO SRANDMEMBER SSCAN STRLEN SUBSTR SUNION TIME TOUCH TTL TYPE XINFO XLEN XPENDING XRANGE \
    XREAD XREVRANGE ZCARD ZCOUNT ZDIFF ZINTER ZINTERCARD ZLEXCOUNT ZMSCORE ZRANDMEMBER ZRANGE ZRANGEBYLEX \
    ZRANGEBYSCORE ZRANK ZREVRANGE ZREVRANGEBYLEX ZREVRANGEBYSCORE ZREVRANK ZSCAN ZSCORE ZUNION
    """.split(separator: " ")

  /// A command of Redis is an array of strings, each after its length.
  static func label(of lines: [String]) -> String? {
    let isText = lines[0].unicodeScalars.allSatisfy { (" "..."~").contains($0) }
    guard isText, let mark = lines[0].first, lines[0].dropFirst().allSatisfy({ $0.isNumber || mark != "*" })
    else { return nil }
    switch mark {
    case "*" where lines.count > 2 && lines[1].hasPrefix("$"): return lines[2].uppercased()
    case "$", ":", "+": return "reply"
    case "-": return "error"
    default: return nil
    }
  }

  /// The words of each command of a request.
  static func commands(in bytes: [UInt8]) -> [[ArraySlice<UInt8>]] {
    var rest: ArraySlice<UInt8> = bytes[...]
    var commands: [[ArraySlice<UInt8>]] = []
    while let header = rest.popLine(), let count = Int(header.dropFirst()) {
      var words: [ArraySlice<UInt8>] = []
      while words.count < count, let line = rest.popLine(), let size = UInt32(line.dropFirst()) {
        words.append(rest.prefix(Int(size)))
        rest = rest.dropFirst(Int(size) + 2)
      }
      guard !words.isEmpty else { break }
      commands.append(words)
    }
    return commands
  }

  /// The first argument, which is usually the key, or the first few keys of a script. Values may be secrets.
  private static func keys(of command: [ArraySlice<UInt8>], named name: String) -> [String] {
    let words: [String] = command.dropFirst().prefix(5).map {
      String(decoding: $0.prefix(100), as: UTF8.self)
    }
    if name.hasPrefix("EVAL") || name.hasPrefix("FCALL") {
      return Array(words.dropFirst(2).prefix(max(0, words.dropFirst().first.flatMap { Int($0) } ?? 0)))
    }
    return setup.contains(name[...]) && name != "WATCH" ? [] : Array(words.prefix(1))
  }

  static func read(_ call: inout TCPCall) {
    call.wire = .redis
    // The first change stands for a pipeline.
    for command in commands(in: call.requestBytes) {
      let words: [String] = command.prefix(2).map { String(decoding: $0.prefix(100), as: UTF8.self) }
      let name: String = words[0].uppercased()
      call.commands.append(name)
      call.keyedCommands.append(([name] + keys(of: command, named: name)).joined(separator: " "))
      if ["MULTI", "EXEC", "DISCARD"].contains(name) { call.isInTransaction = name == "MULTI" }
      guard call.effect != .change, !setup.contains(name[...]) else { continue }
      if name == "EXEC", call.effect == .read { continue }
      call.label = name
      call.resource = words.count > 1 ? words[1] : ""
      call.effect = reads.contains(name[...]) ? .read : .change
    }
    if call.isInTransaction, call.effect == .change { call.effect = .tentative }
    var rest: ArraySlice<UInt8> = call.answerBytes[...]
    call.body = Array(rest.drop { $0 != 0x0A }.dropFirst())
    while let line = rest.popLine() {
      if call.status.isEmpty { call.status = line.visible(limit: 60) }
      if line.hasPrefix("-") { call.error = String(line.prefix { $0 != " " }) }
      if line.hasPrefix("$"), let size = UInt32(line.dropFirst()) { rest = rest.dropFirst(Int(size) + 2) }
    }
  }
}

extension Redis {
  /// The arguments of `AUTH` in a client's data, also within `HELLO`, and the passwords in `CONFIG SET` and `ACL SETUSER`.
  static func credentials(in bytes: [UInt8]) -> [Range<Int>] {
    func isKeyword(_ word: ArraySlice<UInt8>) -> Bool {
      word.count <= 11
        && ["AUTH", "AUTH2", "REQUIREPASS", "MASTERAUTH"].contains(
          String(decoding: word, as: UTF8.self).uppercased())
    }
    guard bytes.first == UInt8(ascii: "*") else {
      // An inline command is a line of words. HTTP has a blank line before its body.
      let lines: [ArraySlice<UInt8>] = bytes.split(separator: 0x0A).prefix { $0 != [0x0D] }
      return lines.filter { $0.dropFirst(4).first == 0x20 && isKeyword($0.prefix(4)) }.map {
        $0.dropFirst(5).prefix { $0 != 0x0D }.indices
      }
    }
    return commands(in: bytes).flatMap { (words: [ArraySlice<UInt8>]) -> [Range<Int>] in
      let name: String = String(decoding: words[0].prefix(8), as: UTF8.self).uppercased()
      if name == "ACL" {
        return words.filter { $0.first == UInt8(ascii: ">") }.map { $0.dropFirst().indices }
      }
      guard ["AUTH", "HELLO", "CONFIG", "MIGRATE"].contains(name) else { return [] }
      return words.drop { !isKeyword($0) }.dropFirst().prefix(2).map(\.indices)
    }
  }
}
