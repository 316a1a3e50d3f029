/// What `--delay-threads` has done in a run.
package struct DelayRecord {
  /// Whether any program with several threads had sites.
  package private(set) var hasSites: Bool = false
  /// The names of the programs and libraries that had none.
  private(set) var unvariedPrograms: [String] = []
  /// The IDs of the sites at which threads were delayed, in the order of their first delays.
  private(set) var sites: [UInt64] = []
  /// Why the run could not go on with delays, if it has ended for that reason.
  package var obstacle: String?
  private var names: [UInt64: String] = [:]

  package init() {}

  /// The functions and lines of ``sites``. Empty unless the run has only a few `--delay-sites`.
  var siteNames: [String] { sites.compactMap { names[$0] }.filter { !$0.isEmpty } }

  package mutating func add(program: String, hasSites: Bool) {
    if hasSites { self.hasSites = true }
    if !hasSites, !unvariedPrograms.contains(program) { unvariedPrograms.append(program) }
  }

  package mutating func add(site: UInt64, name: String) {
    if names.updateValue(name, forKey: site) == nil { sites.append(site) }
  }
}
