#!/usr/bin/env python3
"""Checks action.yml and the workflows, and runs the shell steps of the action and the examples with the `eddy` of PATH.

Run it with the Python of .build/python, or through `make workflow-tests`. Nothing is compiled, installed or changed on this
machine: sudo, sysctl, apt-get and swift are stubs, and the Makefile of the emulated checkout only copies a wrapper of `eddy`.
"""
import functools
import itertools
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tarfile
import tempfile
import unittest
from pathlib import Path
from urllib.parse import unquote
from xml.etree import ElementTree

import kubernetes_validate
import yaml
from runners import TIME_LIMIT, GitHub, GitLab

ROOT = Path(__file__).resolve().parents[4]
ACTION, OWN_WORKFLOW = ROOT / "action.yml", ROOT / ".github/workflows/ci.yml"
GITHUB, GITLAB = ROOT / "Examples/CI/github.yml", ROOT / "Examples/CI/gitlab-ci.yml"
CLUSTER = ROOT / "Examples/CI/cluster"
EDDY = os.path.abspath(shutil.which("eddy") or sys.exit("eddy is not on PATH"))
ACTIONLINT = shutil.which("actionlint", path=f"{ROOT}/.build/tools/bin:{os.environ['PATH']}")
INVALID, UNKNOWN, USAGE_ERROR, NOT_COMPLETED = 1, 2, 254, 255

COMPOSE = """\
name: shop
services:
  api:
    command: sleep infinity
  client:
    command: sleep infinity
    volumes: [./test:/opt/antithesis/test/v1/shop:ro]
    labels: {com.antithesis.exclude_from_faults: all}
"""
# The assertion fails if the seed's random byte is below LIMIT, which is one of these numbers.
NEVER, RARE, ALWAYS = 0, 24, 256
DRIVER = """\
#!/bin/sh
sleep 5
if [ $(od -An -N1 -tu1 /dev/urandom) -lt LIMIT ]; then holds=false; else holds=true; fi
echo '{"antithesis_assert": {"hit": true, "must_hit": true, "assert_type": "always", "display_type": "Always",' \\
  '"id": "paid once", "message": "paid once", "condition": '$holds',' \\
  '"location": {"file": "test/singleton_driver_pay.sh", "begin_line": 3}}}' >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
"""
# Each stub records its call as one line, with a tab before each argument.
RECORD = """#!/bin/sh\n{ printf %s "${0##*/}"; printf '\\t%s' "$@"; echo; } >>"$CALLS"\n"""
STUBS = {
    "sudo": "",
    "apt-get": "",
    "swift": "",
    # eddy doctor must not ask the engines of this machine.
    "docker": "exit 1",
    "podman": "exit 1",
    "sysctl": '[ "$1" != -n ] || { [ -n "$RESTRICTION" ] && echo "$RESTRICTION"; }',
    "id": "echo 1001",
}
# If CRASH is "JOB: SUBCOMMAND", that subcommand does its work and is then killed.
WRAPPER = f"""\
[ "$JOB: $1" != "$CRASH" ] || {{ {shlex.quote(EDDY)} "$@"; kill -KILL $$; }}
exec {shlex.quote(EDDY)} "$@"
"""
MAKEFILE = """\
build:
\tswift build
\tinstall -D Tester/Sources/eddy .build/release/eddy
\tinstall -D Tester/Sources/eddy .build/release/eddy-node
"""


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    if text.startswith("#!"):
        path.chmod(0o755)


def write_project(directory, limit):
    write(directory / "compose.yaml", COMPOSE)
    write(directory / "test/singleton_driver_pay.sh", DRIVER.replace("LIMIT", str(limit)))


def eddy(arguments, directory):
    """What Eddy prints outside of any pipeline."""
    environment = os.environ | {"TMPDIR": str(directory.parent)}
    return subprocess.run([EDDY, *shlex.split(arguments)], cwd=directory, env=environment, text=True, capture_output=True).stdout


@functools.cache
def rare_failure():
    """A seed that fails with the limit RARE, after 11 seeds that pass. Which seeds fail depends on Eddy's version."""
    with tempfile.TemporaryDirectory(prefix="eddy-workflows-") as scratch:
        write_project(Path(scratch, "project"), RARE)
        failing = [0]
        for first in range(1, 300, 20):
            output = eddy(f"simulate --swarm --seeds {first}..{first + 19} --quiet", Path(scratch, "project"))
            failing += sorted(int(seed) for seed in re.findall(r"^seed (\d+): assertion", output, re.MULTILINE))
            for earlier, seed in itertools.pairwise(failing):
                if seed - earlier > 11:
                    return seed
    raise AssertionError(f"No failing seed follows 11 passing seeds: {failing[1:]}")


def load(path, replacements=None):
    text = path.read_text()
    for old, new in (replacements or {}).items():
        assert old in text, f"{path} does not contain {old}."
        text = text.replace(old, new)
    return yaml.safe_load(text)


class Case(unittest.TestCase):
    def setUp(self):
        self.scratch = Path(tempfile.mkdtemp(prefix="eddy-workflows-"))
        self.addCleanup(shutil.rmtree, self.scratch)

    def succeed(self, *command, cwd=None):
        result = subprocess.run(command, cwd=cwd or self.scratch, text=True, capture_output=True)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)


class StaticChecks(Case):
    def test_the_files_match_their_schemas(self):
        schemas = {"github-actions": [ACTION], "github-workflows": [GITHUB, OWN_WORKFLOW], "gitlab-ci": [GITLAB]}
        for schema, files in schemas.items():
            self.succeed(sys.executable, "-m", "check_jsonschema", "--builtin-schema", schema, *files)

    def test_the_jobs_match_the_schema_of_kubernetes(self):
        for job in yaml.safe_load_all((CLUSTER / "kubernetes.yml").read_text()):
            kubernetes_validate.validate(job, "1.33", strict=True)

    def test_no_script_contains_an_expression(self):
        jobs = [load(ACTION)["runs"], *load(GITHUB)["jobs"].values(), *load(OWN_WORKFLOW)["jobs"].values()]
        self.assertEqual([step for job in jobs for step in job["steps"] if "${{" in step.get("run", "")], [])

    def test_the_guide_describes_every_input(self):
        guide = (ROOT / "docs/guides/ci.md").read_text()
        self.assertEqual([name for name in load(ACTION)["inputs"] if f"\n| `{name}` |" not in guide], [])

    @unittest.skipUnless(ACTIONLINT, "actionlint is not installed")
    def test_actionlint_accepts_the_workflows_and_the_steps_of_the_action(self):
        # actionlint checks the inputs of a local action, but checks steps only in a workflow.
        action, workflows = load(ACTION), self.scratch / ".github/workflows"
        steps = {
            "on": {"workflow_call": {"inputs": {name: {"type": "string"} for name in action["inputs"]}}},
            "jobs": {"action": {"runs-on": "ubuntu-24.04", "steps": action["runs"]["steps"]}},
        }
        write(workflows / "steps-of-action.yml", yaml.safe_dump(steps))
        write(workflows / "example.yml", GITHUB.read_text().replace("uses: OWNER/eddy@REF", "uses: ./"))
        shutil.copy(OWN_WORKFLOW, workflows)
        shutil.copy(ACTION, self.scratch)
        self.succeed("git", "init", "--quiet")
        self.succeed(ACTIONLINT)

    @unittest.skipUnless(shutil.which("shellcheck"), "shellcheck is not installed")
    def test_shellcheck_accepts_the_gitlab_scripts(self):
        for name, job in load(GITLAB).items():
            write(self.scratch / name, "\n".join(job["script"]))
            self.succeed("shellcheck", "--shell", "bash", name)


class RunnerCase(Case):
    """Has a user's repository with a passing project, and a checkout of Eddy."""

    def setUp(self):
        super().setUp()
        self.repository, self.checkout = self.scratch / "repository", self.scratch / "eddy checkout"
        write_project(self.repository, NEVER)
        self.succeed("git", "init", "--quiet", "--template=", cwd=self.repository)
        shutil.copytree(ROOT / "Examples/CI", self.checkout / "Examples/CI")
        shutil.copy(ACTION, self.checkout)
        files = {"Makefile": MAKEFILE, "make/swift.mk": "", "Package.swift": "", "Sources/Main.swift": ""}
        files |= {"Tester/Package.swift": "", "Tester/Sources/eddy": RECORD + WRAPPER}
        for name, text in files.items():
            write(self.checkout / name, text)
        for name, text in STUBS.items():
            write(self.scratch / "stubs" / name, RECORD + text)
        self.environment = {"PATH": f"{self.scratch}/stubs:{os.defpath}", "RESTRICTION": "1"}
        self.count = 0

    def pipeline(self, kind, **fields):
        """A new pipeline, which shares only the cache with earlier pipelines."""
        self.count += 1
        self.record = self.scratch / f"calls {self.count}"
        self.record.touch()
        environment = self.environment | {"CALLS": str(self.record)}
        return kind(self.scratch / f"run {self.count}", self.repository, self.scratch / "cache", environment, **fields)

    def calls(self, *prefix):
        """The remaining arguments of the last pipeline's calls that begin with `prefix`."""
        calls = [line.split("\t") for line in self.record.read_text().splitlines()]
        return [call[len(prefix):] for call in calls if tuple(call[:len(prefix)]) == prefix]


class ExampleTests:
    """The tests that both examples pass. A subclass runs its example, and finds the artifacts."""

    build_calls = ()

    def expect(self, run, verdict, shards):
        codes = [run.jobs[f"{self.shard} {number}"].code for number in range(1, 5)]
        self.assertEqual((run.jobs[self.verdict].code, codes), (verdict, shards), run.log)

    def junit(self, run, outcome):
        """The test cases that have a `failure` or an `error`, by name."""
        cases = ElementTree.parse(self.junit_file(run)).iter("testcase")
        return {case.get("name"): case.find(outcome) for case in cases if case.find(outcome) is not None}

    def sarif_errors(self, run):
        [sarif] = json.loads(self.sarif_text(run))["runs"]
        return [result for result in sarif["results"] if result["level"] == "error"]

    def plant_bug(self):
        """Returns the first and the last of 12 consecutive seeds, of which only the last seed fails."""
        write_project(self.repository, RARE)
        return rare_failure() - 11, rare_failure()

    def test_a_passing_project_is_green_and_eddy_is_built_once(self):
        write(self.repository / "regression-seeds.txt", "# No bugs yet.\n")
        run = self.run_example("1..8")
        self.expect(run, 0, [0, 0, 0, 0])
        self.assertIn("8 seeds, 0 failing", run.jobs[self.verdict].log)
        self.assertIn('<testcase name="paid once"', self.junit_file(run).read_text())
        self.assertEqual((self.junit(run, "failure"), self.junit(run, "error"), self.sarif_errors(run)), ({}, {}, []))
        expected = [*self.build_calls, *["doctor", "image", "simulate"] * 4, "summary"]
        self.assertEqual([call[0] for call in self.calls("eddy")], expected)
        self.assertEqual(len(self.calls("swift")), 1)
        self.expect(self.run_example(), 0, [0, 0, 0, 0])
        self.assertEqual(self.calls("swift"), [])

    def test_a_failing_seed_is_in_every_report_and_its_command_replays_it(self):
        first, seed = self.plant_bug()
        run = self.run_example(f"{first}..{seed}")
        self.expect(run, INVALID, [0, 0, 0, INVALID])
        [(name, failure)] = self.junit(run, "failure").items()
        self.assertEqual(name, "paid once")
        [result] = self.sarif_errors(run)
        location = result["locations"][0]["physicalLocation"]
        self.assertEqual(location["artifactLocation"]["uri"], "test/singleton_driver_pay.sh")
        self.assertEqual(location["region"]["startLine"], 3)
        [report] = self.store(run, 4).glob("shop/2*/index.html")
        self.assertIn("paid once", report.read_text())
        self.assertIn(report.parent.name[:15], (self.store(run, 4) / "index.html").read_text())
        [replay] = re.findall(rf"^replay: eddy (.* --seed {seed})$", failure.text, re.MULTILINE)
        self.assertIn('Invalid: assertion "paid once" failed', eddy(replay, self.repository))

    def test_a_regression_seed_outside_the_range_is_run(self):
        first, seed = self.plant_bug()
        write(self.repository / "regression-seeds.txt", f"# Paid twice.\n{seed}\n")
        run = self.run_example(f"{first}..{seed - 2}")
        self.assertEqual(run.jobs[self.verdict].code, INVALID, run.log)
        self.assertIn(f"Seed {seed}:", self.junit(run, "failure")["paid once"].text)

    def test_an_unknown_verdict_is_red(self):
        write(self.repository / "test/singleton_driver_pay.sh", "#!/bin/sh\nexec sleep infinity\n")
        run = self.run_example()
        self.expect(run, UNKNOWN, [UNKNOWN] * 4)
        self.assertTrue(self.junit(run, "error"))

    def test_a_missing_shard_is_red(self):
        run = self.run_example("1..8", lost=(f"{self.shard} 2",))
        self.expect(run, NOT_COMPLETED, [0, 1, 0, 0])
        self.assertIn("not run: 3..4", run.jobs[self.verdict].log)
        self.assertTrue(self.junit(run, "error"))

    def test_a_shard_that_crashes_after_its_last_seed_is_red(self):
        self.environment["CRASH"] = f"{self.shard} 3: simulate"
        run = self.run_example()
        self.expect(run, NOT_COMPLETED, [0, 0, 137, 0])
        self.assertIn("did not pass", run.jobs[self.verdict].log)

    def test_a_shard_stops_if_the_doctor_or_the_images_fail(self):
        for subcommand in "doctor", "image":
            self.environment["CRASH"] = f"{self.shard} 1: {subcommand}"
            self.expect(self.run_example(), NOT_COMPLETED, [137, 0, 0, 0])
            self.assertEqual(len(self.calls("eddy", "simulate")), 3)

    def test_a_repository_without_a_compose_file_is_red(self):
        # `eddy simulate` alone would test the built-in nodes, and pass.
        (self.repository / "compose.yaml").unlink()
        run = self.run_example()
        self.assertEqual(self.calls("eddy", "simulate"), [], run.log)
        self.assertEqual(run.jobs[self.verdict].code, USAGE_ERROR, run.log)


class GitHubExample(ExampleTests, RunnerCase):
    shard, verdict = "shard", "verdict"
    build_calls = ("doctor",)

    def run_example(self, seeds="1..4", lost=()):
        return self.pipeline(GitHub, lost=lost, action=self.checkout).run(load(GITHUB, {"1..400": seeds}))

    def junit_file(self, run):
        return run.artifacts / "eddy-summary/junit.xml"

    def sarif_text(self, run):
        self.assertEqual(run.code_scanning, (run.artifacts / "eddy-summary/eddy.sarif").read_text())
        return run.code_scanning

    def store(self, run, shard):
        return run.artifacts / f"eddy-report-{shard}"

    def test_shards_wait_for_the_build(self):
        run = self.run_example(lost=("build",))
        self.assertEqual(run.instances(self.shard), [])
        self.assertFalse(run.has_passed(self.verdict))

    def test_data_files_of_any_name_reach_the_artifact(self):
        service = {"command": ["sh", "-c", "echo a >/data/12:00.sql; echo b >/data/.epoch; sleep 1; exit 1"]}
        project = {"services": {"db": service | {"volumes": ["data:/data"]}}, "volumes": {"data": {}}}
        write(self.repository / "compose.yaml", json.dumps(project))
        workflow = load(GITHUB, {"1..400": "1..1", "[1, 2, 3, 4]": "[1]", "--swarm": "--jobs 1"})
        run = self.pipeline(GitHub, action=self.checkout).run(workflow)
        reports = list(self.store(run, 1).glob("*/2*/index.html"))
        self.assertEqual(len(reports), 1, run.log)
        with tarfile.open(reports[0].with_name("node-data.tar")) as archive:
            self.assertLessEqual({"12:00.sql", ".epoch"}, {Path(name).name for name in archive.getnames()})
        replay = eddy(f"replay {shlex.quote(str(self.store(run, 1)))} --directory .", self.repository)
        self.assertIn("The replay matches the stored run.", replay)

    def test_findings_of_an_earlier_attempt_do_not_hide_a_missing_shard(self):
        earlier, run = self.run_example(), self.pipeline(GitHub, lost=("shard 2",), action=self.checkout)
        shutil.copytree(earlier.artifacts / "eddy-findings-2", run.artifacts / "eddy-findings-2")
        self.expect(run.run(load(GITHUB, {"1..400": "1..4"})), 1, [0, 1, 0, 0])


class GitLabExample(ExampleTests, RunnerCase):
    shard, verdict = "eddy-shard", "eddy-verdict"

    def setUp(self):
        super().setUp()
        git = ["git", "-c", "user.name=Test", "-c", "user.email=test@example.com", "-c", "commit.gpgSign=false"]
        for command in "init --quiet --initial-branch v1", "add --force .", "commit --quiet --message Eddy":
            self.succeed(*git, *command.split(), cwd=self.checkout)

    def run_example(self, seeds="1..4", lost=()):
        replacements = {"1..400": seeds, ": URL": f": {self.checkout}", ": REF": ": v1"}
        return self.pipeline(GitLab, lost=lost).run(load(GITLAB, replacements))

    def junit_file(self, run):
        return run.artifacts / "reports of eddy-verdict/eddy-results/junit.xml"

    def sarif_text(self, run):
        return (run.artifacts / "eddy-verdict/eddy-results/eddy.sarif").read_text()

    def store(self, run, shard):
        return run.artifacts / f"eddy-shard {shard}/eddy-results/report-{shard}"


class ClusterTests:
    """The tests that both cluster examples pass. A subclass gives the command, and its exit code for an incomplete sweep."""

    def setUp(self):
        super().setUp()
        shutil.copytree(CLUSTER, self.repository / "cluster")
        # The doctor and the reruns that find a failure's faults would take most of the time.
        write(self.repository / "cluster/shard.sh", (CLUSTER / "shard.sh").read_text().replace(" --swarm", ""))
        write(self.scratch / "stubs/eddy", '#!/bin/sh\n[ "$1" != doctor ] || exit 0\n' + WRAPPER)
        emulator = shlex.join([sys.executable, str(ROOT / "Tester/Tests/Scripts/Workflows/schedulers.py")])
        for name in "sbatch", "kubectl":
            write(self.scratch / "stubs" / name, f'#!/bin/sh\nexec {emulator} {name} "$@"\n')
        self.environment |= {"CLUSTER": str(self.scratch), "HOME": str(self.scratch), "CALLS": os.devnull}

    def sweep(self, code, attempts, **environment):
        """Checks the exit codes of the script, and of each attempt of a shard or the merge. Returns the script's output."""
        write(self.scratch / "codes", "")
        result = subprocess.run(
            self.command, cwd=self.repository, env=self.environment | environment, text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=TIME_LIMIT,
        )
        codes = [int(line) for line in (self.scratch / "codes").read_text().split()]
        self.assertEqual((result.returncode, codes), (code, attempts), result.stdout)
        return result.stdout

    def test_a_passing_sweep_does_not_hide_a_missing_shard_of_the_next(self):
        files = sorted(self.repository.rglob("*"))
        self.assertIn("4 seeds, 0 failing", self.sweep(0, [0] * 5))
        self.assertEqual(sorted(self.repository.rglob("*")), files)
        self.assertIn("not run: 2", self.sweep(self.incomplete, [0, 0, 0, NOT_COMPLETED], LOST="shard 2"))

    def test_failing_shards_run_once_and_are_merged(self):
        write_project(self.repository, ALWAYS)
        self.assertIn("4 seeds, 4 failing", self.sweep(INVALID, [INVALID] * 5))
        [junit] = self.scratch.glob("*results/*/junit.xml")
        self.assertIn("<failure", junit.read_text())


class KubernetesExample(ClusterTests, RunnerCase):
    command, incomplete = ("cluster/kubernetes.sh", "1..4", "registry.example.com/shop:1"), 1

    def test_a_shard_that_crashes_after_its_last_seed_resumes_and_is_red(self):
        self.assertIn("did not pass", self.sweep(1, [0, 0, 137, 137, 137, 0, NOT_COMPLETED], CRASH="shard 3: simulate"))
        [log] = self.scratch.glob("*-shards.log")
        self.assertEqual(log.read_text().count("resuming from"), 2)


class SlurmExample(ClusterTests, RunnerCase):
    command, incomplete = ("cluster/slurm.sh", "1..4", "../my results"), NOT_COMPLETED

    def test_a_repository_without_a_compose_file_is_red(self):
        (self.repository / "compose.yaml").unlink()
        self.assertIn("no findings files", self.sweep(NOT_COMPLETED, [*[USAGE_ERROR] * 4, NOT_COMPLETED]))

    def test_results_inside_the_project_are_rejected(self):
        self.command = ("cluster/slurm.sh", "1..4", "results")
        self.assertIn("inside the project", self.sweep(USAGE_ERROR, []))


class ActionInputs(RunnerCase):
    def run_action(self, *uses, code=0):
        """Runs a job that uses the action once for each dictionary of inputs."""
        steps = [{"uses": "OWNER/eddy@REF", "with": {"seeds": "1..3"} | inputs} for inputs in uses]
        workflow = {"jobs": {"job": {"steps": [{"uses": "actions/checkout"}, *steps]}}}
        job = self.pipeline(GitHub, action=self.checkout).run(workflow).jobs["job"]
        self.assertEqual(job.code, code, job.log)
        return job

    def test_an_existing_binary_is_not_built(self):
        (self.repository / "downloaded eddy").write_text(RECORD + WRAPPER)
        self.run_action({"binary": "downloaded eddy"}, {"binary": "eddy", "command": "merge"})
        self.assertEqual((self.calls("swift"), len(self.calls("eddy", "summary"))), ([], 1))

    def test_a_change_of_the_sources_is_built_again(self):
        for package, text, builds in (".", "a", 1), (".", "a", 0), (".", "b", 1), ("Tester", "b", 1):
            write(self.checkout / package / "Sources/Main.swift", text)
            self.run_action({"command": "setup"})
            self.assertEqual((len(self.calls("swift")), [call[0] for call in self.calls("eddy")]), (builds, ["doctor"]))

    def test_apparmor_is_relaxed_only_if_it_restricts_and_the_user_agrees(self):
        relax = ["--non-interactive", "sysctl", "-w", "kernel.apparmor_restrict_unprivileged_userns=0"]
        for restriction, agrees, calls in ("1", True, [relax]), ("1", False, []), ("0", True, []), ("", True, []):
            self.environment["RESTRICTION"] = restriction
            self.run_action({"command": "setup", "relax-apparmor": agrees})
            self.assertEqual(self.calls("sudo"), calls)

    def test_a_project_in_a_subdirectory_with_several_files(self):
        project = self.repository / "my shop"
        write_project(project, ALWAYS)
        api = "{environment: {MODE: '${MODE:?}'}, profiles: [a, b]}"
        write(project / "ci settings.yaml", f"services: {{api: {api}}}\n")
        write(project / "ci.env", "MODE=ci\n")
        place = {"working-directory": "my shop", "results": "results"}
        files = {"compose-files": "compose.yaml\nci settings.yaml\n", "env-files": "ci.env"}
        files["arguments"] = "--profile a --profile=b"
        job = self.run_action(place | files, code=INVALID)
        flags = ["-f", "compose.yaml", "-f", "ci settings.yaml", "--env-file", "ci.env"]
        self.assertEqual(self.calls("eddy", "image", "sync"), [[*flags, "--profile", "a", "--profile", "b"]])
        self.assertEqual(self.calls("eddy", "simulate")[0][:6], flags)
        shutil.copytree(job.workspace / "results", self.repository / "results")
        job = self.run_action(place | {"command": "merge", "arguments": "--require-seen"}, code=INVALID)
        self.assertEqual(self.calls("eddy", "summary")[0][-1], "--require-seen")
        self.assertIn("\n      3 seeds, 3 failing\n", (job.directory / "summary.md").read_text())
        [result] = json.loads((job.workspace / "results/eddy.sarif").read_text())["runs"][0]["results"]
        path = result["locations"][0]["physicalLocation"]["artifactLocation"]["uri"]
        self.assertEqual(unquote(path), "my shop/test/singleton_driver_pay.sh")

    def test_arguments_are_split_at_quotes_and_never_expanded(self):
        self.run_action({"arguments": """--run 'client: sleep 1'\n--env "A=$(echo b) *" --env B=$HOME;"""})
        expected = ["--run", "client: sleep 1", "--env", "A=$(echo b) *", "--env", "B=$HOME;"]
        self.assertEqual(self.calls("eddy", "simulate")[0][-6:], expected)
        self.assertEqual(self.calls("eddy", "image", "sync"), [expected[:2]])

    def test_the_regression_test_of_the_guide(self):
        blocks = re.findall(r"^```yaml\n(.*?)^```", (ROOT / "docs/guides/ci.md").read_text(), re.MULTILINE | re.DOTALL)
        [inputs] = [block | {"seeds": ""} for block in map(yaml.safe_load, blocks) if "--suite-fault" in str(block)]
        shutil.copytree(ROOT / "Examples/Deposits", self.repository, dirs_exist_ok=True)
        self.assertIn("1 seed, 1 failing", self.run_action(inputs, code=INVALID).log)

    def test_a_bad_input_is_red(self):
        for name, value in {"command": "sweep", "shard": "2", "binary": "no-such-eddy", "arguments": "--run 'api: a"}.items():
            self.assertIn(f'::error::The input "{name}"', self.run_action({name: value}, code=USAGE_ERROR).log)
            self.assertEqual(self.calls("eddy", "simulate"), [])


if __name__ == "__main__":
    unittest.main()
