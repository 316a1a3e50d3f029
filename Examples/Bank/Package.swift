// swift-tools-version: 6.3
import PackageDescription

let package = Package(
  name: "bank",
  dependencies: [
    .package(name: "eddy", path: "../..")
  ],
  targets: [
    .target(name: "Bank", dependencies: [.product(name: "EddyRaft", package: "eddy")]),
    .executableTarget(
      name: "BankDemo", dependencies: ["Bank", .product(name: "EddyRaft", package: "eddy")],
      path: "Sources/bank-demo"),
    .testTarget(name: "BankTests", dependencies: ["Bank", .product(name: "EddyRaft", package: "eddy")]),
  ]
)
