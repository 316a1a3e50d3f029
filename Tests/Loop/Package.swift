// swift-tools-version: 6.3
import PackageDescription

// The event loop, the timers and their tests, without the rest of Eddy: `swift test --package-path Tests/Loop`.
// `swift test` in the root compiles all of Eddy before it runs any test. The directories here are links to the real ones.
let package = Package(
  name: "loop",
  targets: [
    .target(name: "EddyTiming", linkerSettings: [.linkedLibrary("m")]),
    .target(name: "CEddyEventLoop"),
    .target(name: "EddyEventLoop", dependencies: ["CEddyEventLoop", "EddyTiming"]),
    .target(name: "CEddyProcess", dependencies: ["CEddyEventLoop"]),
    .target(name: "EddyProcess", dependencies: ["CEddyProcess", "EddyEventLoop"]),
    .target(name: "PipeTesting", dependencies: ["EddyProcess"]),
    .target(name: "TestThreads"),
    .testTarget(name: "TimingTests", dependencies: ["EddyTiming", "TestThreads"]),
    .testTarget(name: "EventLoopTests", dependencies: ["PipeTesting", "TestThreads"]),
  ],
  cLanguageStandard: .c11
)

for target in package.targets where !target.name.hasPrefix("C") {
  target.swiftSettings = [.enableUpcomingFeature("InternalImportsByDefault")]
}
