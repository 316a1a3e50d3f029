// swift-tools-version: 6.3
import PackageDescription

let package = Package(
  name: "register",
  dependencies: [
    .package(name: "eddy", path: "../../Tester")
  ],
  targets: [
    .executableTarget(name: "Register", dependencies: [.product(name: "Eddy", package: "eddy")]),
    .testTarget(
      name: "RegisterTests",
      dependencies: [
        "Register", .product(name: "EddySimulation", package: "eddy"),
        .product(name: "EddyWorkbench", package: "eddy"),
      ]),
  ]
)
