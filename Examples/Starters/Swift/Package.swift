// swift-tools-version: 6.3
import PackageDescription

let package = Package(
  name: "starter",
  dependencies: [
    // On another machine, set EDDY_SOURCE to a clone of Eddy, or to share/eddy-swift of an installation.
    .package(name: "eddy", path: Context.environment["EDDY_SOURCE"] ?? "../../..")
  ],
  targets: [
    .executableTarget(name: "Starter", dependencies: [.product(name: "Eddy", package: "eddy")]),
    .testTarget(
      name: "StarterTests", dependencies: ["Starter", .product(name: "EddySimulation", package: "eddy")]),
  ]
)
