import EddyTiming

/// Rule 6 for entries that are too long to send unasked. A message only offers them, and the receiver pulls them in bursts.
///
/// A node pulls from one peer at a time, so a backlog travels about once, however many peers offer it.
struct Backlogs {
  /// What answers one request at most. More would delay other messages.
  private static let burst = (parts: 256, bytes: 4 << 20)
  /// The bytes of active uploads from which further peers have to wait.
  private static let uploadRoom = 64 << 20
  /// The time for which a download without progress is kept. An upload is kept twice as long.
  private static let lifetime = Duration.seconds(30)

  private struct Upload {
    let id: Int
    /// Empty at the end. The ID stays, so that a late request does not get another text under it.
    var text: [UInt8]
    var lastRequest: Instant
  }

  private struct Download {
    let peer: Peer
    let id: Int
    var assembly: Assembly
    var lastRequest: Instant
  }

  /// By peer.
  private var uploads: [Int: Upload] = [:]
  private var download: Download?
  private var lastID = 0

  /// Ends the transfers with a peer that has restarted.
  mutating func cancel(with peer: Peer) {
    guard peer.incarnation != nil else { return }
    uploads[peer.index] = nil
    if download?.peer === peer { download = nil }
  }

  mutating func expire(at now: Instant) {
    // Any order: each expires by itself.
    for (peer, upload) in uploads where !upload.text.isEmpty && now - upload.lastRequest > Self.lifetime * 2 {
      uploads[peer]?.text = []
    }
    if let last = download?.assembly.lastProgress, now - last > Self.lifetime { download = nil }
  }

  // MARK: The receiver

  /// Takes a peer's offer, unless a download is making progress. Returns whether it did.
  mutating func begin(from peer: Peer, _ pacing: Pacing, at now: Instant) -> Bool {
    if let download, download.peer === peer || now - download.assembly.lastProgress < pacing.patience * 4 {
      return false
    }
    lastID = max(lastID + 1, now.microseconds)
    download = Download(peer: peer, id: lastID, assembly: Assembly(lastProgress: now), lastRequest: now)
    return true
  }

  /// Whether parts are overdue. The longer none has arrived, the rarer the requests.
  func isPullDue(_ pacing: Pacing, at now: Instant) -> Bool {
    guard let download else { return false }
    let idle = now - download.assembly.lastProgress
    return min(idle, now - download.lastRequest) >= max(pacing.patience, idle / 8)
  }

  mutating func nextRequest(at now: Instant) -> (Peer, PullRequest)? {
    download?.lastRequest = now
    guard let download, let incarnation = download.peer.incarnation else { return nil }
    let assembly = download.assembly
    let lost = Array((0..<assembly.end).lazy.filter { assembly.parts[$0] == nil }.prefix(Self.burst.parts))
    let request = PullRequest(incarnation: incarnation, id: download.id, next: assembly.end, missing: lost)
    return (download.peer, request)
  }

  /// Takes a part. Returns whether it completes a burst.
  mutating func add(_ part: Part, from peer: Peer, at now: Instant) -> Bool {
    download?.peer === peer && download?.id == part.id && download?.assembly.add(part, at: now) == true
  }

  /// Ends the download if all its parts have arrived, and returns them as one text.
  mutating func takeText() -> [UInt8]? {
    guard let text = download?.assembly.text else { return nil }
    download = nil
    return text
  }

  // MARK: The sender

  /// Whether a request is the first for its backlog, and there is room for that.
  func admits(_ request: PullRequest, from peer: Peer, at now: Instant) -> Bool {
    guard request.next == 0, request.id > uploads[peer.index]?.id ?? -1 else { return false }
    let active = uploads.filter { $0 != peer.index && now - $1.lastRequest < .seconds(1) }
    return active.reduce(0) { $0 + $1.value.text.count } < Self.uploadRoom
  }

  mutating func keep(_ text: [UInt8], for request: PullRequest, from peer: Peer, at now: Instant) {
    uploads[peer.index] = Upload(id: request.id, text: text, lastRequest: now)
  }

  /// The missing parts, and then the next ones, up to a burst.
  mutating func answer(_ request: PullRequest, from peer: Peer, _ parts: Parts, at now: Instant) -> [Part] {
    guard let upload = uploads[peer.index], upload.id == request.id else { return [] }
    let limit = min(Self.burst.parts, Self.burst.bytes / parts.length)
    let count = parts.count(in: upload.text)
    let next = min(request.next, count)
    let missing = request.missing.filter((0..<next).contains).prefix(limit)
    let end = min(count, next + limit - missing.count)
    let indices = missing + (next..<end)
    uploads[peer.index] = Upload(id: upload.id, text: indices.isEmpty ? [] : upload.text, lastRequest: now)
    return indices.map { parts.part($0, of: upload.text, id: upload.id, end: end) }
  }
}
