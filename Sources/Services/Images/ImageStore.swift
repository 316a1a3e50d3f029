package import EddyServices

/// The images that were unpacked on this machine.
package struct ImageStore {
  package struct Problem: Error, CustomStringConvertible {
    package let description: String
  }

  /// - Parameter variables: This process's, which say where the store is.
  package init(variables: [String: String]) {}

  /// The image that a Compose file in `folder` means by `image: NAME`.
  package func find(_ name: String, from folder: String) throws(Problem) -> Image {
    throw Problem(description: "there is no image \(name)")
  }
}
