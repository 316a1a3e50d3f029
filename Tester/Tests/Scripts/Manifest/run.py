#!/usr/bin/env python3
"""Tests what Package.swift selects, and that a package which depends on Eddy is rebuilt when Eddy changes."""

import json
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DAEMON = {"TimingTests", "EventLoopTests", "WireTests", "NodeTests", "WorkloadsTests", "DaemonTests"}

USER = """// swift-tools-version: 6.3
import PackageDescription
let package = Package(
  name: "user", dependencies: [.package(path: "../eddy")],
  targets: [.executableTarget(name: "User", dependencies: [.product(name: "EddyRaft", package: "eddy")])])
"""


def swift(*arguments, tests=""):
    return subprocess.run(["swift", *arguments], env=os.environ | {"EDDY_TESTS": tests}, capture_output=True, text=True)


class Manifest(unittest.TestCase):
    def setUp(self):
        self.scratch = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.scratch)

    def dump(self, tests):
        return swift("package", "--package-path", ROOT, "--scratch-path", self.scratch, "dump-package", tests=tests)

    def package(self, tests=""):
        result = self.dump(tests)
        self.assertEqual(result.returncode, 0, result.stderr)
        return json.loads(result.stdout)

    def names(self, tests, kind):
        return {target["name"] for target in self.package(tests)["targets"] if target["type"] == kind}

    def test_the_default_is_the_daemon(self):
        self.assertEqual(self.names("", "test"), DAEMON)
        self.assertEqual(self.names("", "executable"), {"EddyTool", "EddyNodeTool", "DurableNode"})

    def test_a_module_brings_only_what_it_needs(self):
        self.assertEqual(self.names("RaftLongTests, WireTests", "test"), {"RaftLongTests", "RaftTests", "WireTests"})
        self.assertEqual(self.names("RaftTests", "executable"), {"EddyTool", "EddyNodeTool"})
        self.assertIn("MistakenHandler", self.names("CommandLineLongTests", "executable"))

    def test_each_directory_of_tests_is_a_module(self):
        short = {path.name for path in ROOT.glob("Tests/*Tests") if any(path.rglob("*.swift"))}
        long = {path.parent.name.removesuffix("Tests") + "LongTests" for path in ROOT.glob("Tests/*Tests/Long")}
        self.assertEqual(self.names("short", "test"), short)
        self.assertEqual(self.names("all", "test"), short | long)

    def test_an_unknown_module_is_rejected(self):
        result = self.dump("Raft")
        self.assertNotEqual(result.returncode, 0)
        self.assertIn("EDDY_TESTS names the unknown module Raft.", result.stdout + result.stderr)

    def test_all_dependencies_are_direct(self):
        package = self.package("all")
        direct = {
            target["name"]: {entry[kind][0] for entry in target["dependencies"] for kind in entry if kind != "product"}
            for target in package["targets"]
        }
        products = {product["name"]: set(product["targets"]) for product in package["products"] if "library" in product["type"]}
        for name, dependencies in [*direct.items(), *products.items()]:
            self.assertEqual(set().union(*(direct[other] for other in dependencies)) - dependencies, set(), name)

    def test_a_struct_of_a_reexported_module_can_grow(self):
        shutil.copytree(ROOT / "Sources", self.scratch / "eddy/Sources")
        shutil.copy(ROOT / "Package.swift", self.scratch / "eddy")
        user = self.scratch / "user"
        (user / "Sources/User").mkdir(parents=True)
        (user / "Package.swift").write_text(USER)
        (user / "Sources/User/main.swift").write_text("import EddyRaft\nprint(MemoryLayout<Probe>.size)\n")
        for fields, size in [("a", "8"), ("a, b", "16")]:
            (self.scratch / "eddy/Sources/Timing/Probe.swift").write_text(f"public struct Probe {{ var {fields}: Int }}\n")
            result = swift("run", "--package-path", user)
            self.assertEqual(result.stdout.strip(), size, result.stderr)


if __name__ == "__main__":
    unittest.main()
