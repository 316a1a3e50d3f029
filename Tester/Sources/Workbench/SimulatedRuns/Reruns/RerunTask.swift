/// A rerun that a fork of this process can carry out.
package struct RerunTask {
  package let id: Int
  package let run: () -> [UInt8]

  package init(id: Int, run: @escaping () -> [UInt8]) { (self.id, self.run) = (id, run) }
}
