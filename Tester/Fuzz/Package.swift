// swift-tools-version: 6.3
import PackageDescription

/// The package name lets a fuzzer see Eddy's `package` declarations.
func fuzzer(_ name: String, _ products: String...) -> Target {
  .executableTarget(
    name: name, dependencies: ["CLibFuzzer"] + products.map { .product(name: $0, package: "eddy") },
    packageAccess: false, swiftSettings: [.unsafeFlags(["-package-name", "eddy"])])
}

// A separate package, because libFuzzer is linked only in builds for fuzzing: `make fuzz`.
let package = Package(
  name: "fuzz",
  dependencies: [.package(name: "eddy", path: "..")],
  targets: [
    .target(name: "CLibFuzzer"),
    fuzzer("FuzzCodec", "Eddy"),
    fuzzer("FuzzStorage", "Eddy"),
    fuzzer("FuzzNode", "Eddy"),
    fuzzer("FuzzRun", "Eddy", "EddyWorkbench"),
  ],
  swiftLanguageModes: [.v6]
)

// `make fuzz-build-quick` shares Eddy's modules with the tests, and instruments only the fuzzer itself.
if Context.environment["EDDY_TEST_BUILD"] != nil {
  for target in package.targets where target.name == "FuzzRun" {
    target.swiftSettings?.append(.unsafeFlags(["-sanitize=fuzzer,address"]))
    target.linkerSettings = [.unsafeFlags(["-sanitize=fuzzer,address"])]
  }
}
