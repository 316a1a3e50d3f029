import EddyProcess

/// What is graded: a path, and its name in tables and among the folders of the results.
package struct Submission: Equatable {
  package var name: String
  /// As it was given; empty if `--bin` alone names the program.
  package var path: String

  package init(name: String, path: String) {
    self.name = name
    self.path = path
  }

  /// The same for all ways to write a path, if it exists.
  package static func place(of path: String) -> String { (try? FileSystem.realPath(path)) ?? path }

  /// Names paths, each with another name.
  ///
  /// A name is the last part of a path, without what all have at their ends: `alice/src` and `bob/src` are `alice` and
  /// `bob`. If that does not tell them apart, it has more parts: `x/a` and `y/a` beside `z/b` are `x-a` and `y-a`.
  ///
  /// - Parameters:
  ///   - earlier: The submissions that were graded before, by their places. They keep their names. The name of one
  ///     whose place is unknown or gone passes to a new path.
  ///   - reserved: Names that none may have.
  package static func named(_ paths: [String], after earlier: [Submission] = [], reserved: [String] = [])
    -> [Submission]
  {
    let known = paths.map(place).map { place in earlier.first { $0.path == place }?.name }
    let present = earlier.filter { (try? FileSystem.realPath($0.path)) != nil }
    var taken = Set(reserved + present.map(\.name) + known.compactMap(\.self))
    let parts = distinctParts(of: paths)
    func name(_ index: Int, _ depth: Int) -> String { parts[index].suffix(depth).joined(separator: "-") }
    let new = paths.indices.filter { known[$0] == nil }
    func distinct(_ depth: Int) -> Int { Set(new.map { name($0, depth) }).subtracting(taken).count }
    let depths = 1...(parts.map(\.count).max() ?? 1)
    let most = depths.map(distinct).max()
    let depth = depths.first { distinct($0) == most } ?? 1
    return paths.indices.map { index in
      if let name = known[index] { return Submission(name: name, path: paths[index]) }
      var (unique, number) = (name(index, depth), 1)
      while !taken.insert(unique).inserted {
        number += 1
        unique = "\(name(index, depth))-\(number)"
      }
      return Submission(name: unique, path: paths[index])
    }
  }

  /// The parts of each path, at least one, without those that several paths all end with.
  private static func distinctParts(of paths: [String]) -> [[Substring]] {
    let parts = paths.map { $0.split(separator: "/").filter { $0 != "." && $0 != ".." } }
    let shared = parts.dropFirst().map { zip($0.reversed(), parts[0].reversed()).prefix { $0 == $1 }.count }
    return parts.map { part in
      let own = Array(part.dropLast(shared.min() ?? 0))
      return own.isEmpty ? [part.last ?? "submission"] : own
    }
  }
}
