// swift-tools-version: 6.3
import PackageDescription

// A separate package, because libFuzzer is linked only in builds for fuzzing: `make fuzz`.
let package = Package(
  name: "fuzz",
  dependencies: [.package(name: "eddy", path: "..")],
  targets: [
    .target(name: "CLibFuzzer"),
    .executableTarget(
      name: "FuzzCodec", dependencies: ["CLibFuzzer", .product(name: "Eddy", package: "eddy")]),
    .executableTarget(
      name: "FuzzStorage", dependencies: ["CLibFuzzer", .product(name: "Eddy", package: "eddy")]),
    .executableTarget(
      name: "FuzzNode", dependencies: ["CLibFuzzer", .product(name: "Eddy", package: "eddy")]),
    .executableTarget(
      name: "FuzzRun",
      dependencies: [
        "CLibFuzzer", .product(name: "Eddy", package: "eddy"),
        .product(name: "EddyWorkbench", package: "eddy"),
      ]),
  ],
  swiftLanguageModes: [.v6]
)

// `make fuzz-build-quick` shares Eddy's modules with the tests, and instruments only the fuzzer itself.
if Context.environment["EDDY_TEST_BUILD"] != nil {
  for target in package.targets where target.name == "FuzzRun" {
    target.swiftSettings = [.unsafeFlags(["-sanitize=fuzzer,address"])]
    target.linkerSettings = [.unsafeFlags(["-sanitize=fuzzer,address"])]
  }
}
