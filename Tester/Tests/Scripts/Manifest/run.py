#!/usr/bin/env python3
"""Tests the manifests of both packages, and packages that depend on Eddy."""

import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]
TESTER = ROOT / "Tester"

USER = """// swift-tools-version: 6.3
import PackageDescription
let package = Package(
  name: "user", dependencies: [.package({location})],
  targets: [.executableTarget(name: "User", dependencies: [.product(name: "{product}", package: "eddy")])])
"""


def swift(*arguments, tests=None, stdin=None):
    environment = {name: value for name, value in os.environ.items() if not name.startswith("EDDY_")}
    if tests is not None:
        environment["EDDY_TESTS"] = tests
    return subprocess.run(["swift", *arguments], env=environment, input=stdin, capture_output=True, text=True)


def test_directories(package):
    """The names of the directories that have short tests."""
    files = [path.relative_to(package / "Tests") for path in package.glob("Tests/*Tests/**/*.swift")]
    return {path.parts[0] for path in files if path.parts[1] != "Long"}


class ScratchCase(unittest.TestCase):
    def setUp(self):
        self.scratch = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.scratch)


class ManifestTests:
    def dump(self, tests):
        return swift("package", "--package-path", self.directory, "--scratch-path", self.scratch, "dump-package", tests=tests)

    def package(self, tests=None):
        result = self.dump(tests)
        self.assertEqual(result.returncode, 0, result.stderr)
        return json.loads(result.stdout)

    def names(self, kind, tests=None):
        return {target["name"] for target in self.package(tests)["targets"] if target["type"] == kind}

    def test_all_dependencies_are_direct(self):
        package = self.package("all")
        direct = {
            target["name"]: {entry[kind][0] for entry in target["dependencies"] for kind in entry if kind != "product"}
            for target in package["targets"]
        }
        products = {product["name"]: set(product["targets"]) for product in package["products"] if "library" in product["type"]}
        for name, dependencies in [*direct.items(), *products.items()]:
            self.assertEqual(set().union(*(direct[other] for other in dependencies)) - dependencies, set(), name)


class DaemonManifest(ManifestTests, ScratchCase):
    directory = ROOT

    def test_each_directory_of_tests_is_a_module(self):
        self.assertEqual(self.names("test"), test_directories(ROOT))

    def test_it_has_no_switch_and_no_dependency_of_the_tester(self):
        self.assertEqual(re.findall(r"\.environment\b|getenv|Yams|ArgumentParser", (ROOT / "Package.swift").read_text()), [])
        dependencies = [entry["sourceControl"][0]["identity"] for entry in self.package()["dependencies"]]
        self.assertEqual(dependencies, ["swift-log"])


class TesterManifest(ManifestTests, ScratchCase):
    directory = TESTER

    def test_the_default_is_the_short_tests(self):
        self.assertEqual(self.names("test"), self.names("test", "short"))

    def test_a_module_brings_only_what_it_needs(self):
        self.assertEqual(self.names("test", "StoreLongTests, WireTests"), {"StoreLongTests", "StoreTests", "WireTests"})
        self.assertEqual(self.names("executable", "RaftTests"), {"EddyTool"})
        self.assertIn("MistakenHandler", self.names("executable", "CommandLineLongTests"))

    def test_each_directory_of_tests_in_both_packages_is_a_module(self):
        short = test_directories(ROOT) | test_directories(TESTER)
        long = {path.parent.name.removesuffix("Tests") + "LongTests" for path in TESTER.glob("Tests/*Tests/Long")}
        self.assertEqual(self.names("test", "short"), short)
        self.assertEqual(self.names("test", "all"), short | long)

    def test_an_unknown_module_is_rejected(self):
        result = self.dump("Raft")
        self.assertNotEqual(result.returncode, 0)
        self.assertIn("EDDY_TESTS names the unknown module Raft.", result.stdout + result.stderr)


class DependentPackage(ScratchCase):
    def setUp(self):
        super().setUp()
        self.eddy, self.user = self.scratch / "eddy", self.scratch / "user"
        # An installation has no more of the package than this.
        for directory in "Sources", "Benchmarks/LoopBenchmark":
            shutil.copytree(ROOT / directory, self.eddy / directory)
        shutil.copy(ROOT / "Package.swift", self.eddy)

    def write_user(self, location, product, source):
        (self.user / "Sources/User").mkdir(parents=True)
        (self.user / "Package.swift").write_text(USER.format(location=location, product=product))
        (self.user / "Sources/User/User.swift").write_text(source)

    def test_a_struct_of_a_reexported_module_can_grow(self):
        self.write_user('path: "../eddy"', "EddyRaft", "import EddyRaft\nprint(MemoryLayout<Probe>.size)\n")
        for fields, size in [("a", "8"), ("a, b", "16")]:
            (self.eddy / "Sources/Timing/Probe.swift").write_text(f"public struct Probe {{ var {fields}: Int }}\n")
            result = swift("run", "--package-path", self.user, "User")
            self.assertEqual(result.stdout.strip(), size, result.stderr)

    def test_a_version_at_a_git_url_builds_and_runs_a_node(self):
        for directory in "Tests", "Tester/Sources":
            shutil.copytree(ROOT / directory, self.eddy / directory)
        shutil.copy(TESTER / "Package.swift", self.eddy / "Tester")
        git = ["git", "-C", self.eddy, "-c", "user.name=test", "-c", "user.email=", "-c", "commit.gpgsign=false"]
        for command in "init --quiet", "add .", "commit --quiet --message Release", "tag --no-sign v1.0.0":
            subprocess.run([*git, *command.split()], check=True)
        greeter = (ROOT / "Examples/Greeter/Sources/Greeter/Greeter.swift").read_text()
        self.write_user(f'url: "{self.eddy.as_uri()}", from: "1.0.0"', "Eddy", greeter)
        bodies = [
            {"type": "init", "msg_id": 1, "node_id": "n1", "node_ids": ["n1"]},
            {"type": "greet", "msg_id": 2, "name": "Ada"},
        ]
        requests = "".join(json.dumps({"src": "c1", "dest": "n1", "body": body}) + "\n" for body in bodies)
        result = swift("run", "--package-path", self.user, "User", stdin=requests)
        self.assertEqual(result.returncode, 0, result.stderr)
        replies = [json.loads(line)["body"] for line in result.stdout.splitlines()]
        self.assertEqual([reply["type"] for reply in replies], ["init_ok", "greet_ok"])
        self.assertEqual(replies[1]["greeting"], "Hello, Ada!")


if __name__ == "__main__":
    unittest.main()
