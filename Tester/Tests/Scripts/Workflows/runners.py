"""Emulates as much of GitHub Actions and GitLab CI as Eddy's action and example workflows use.

Shell steps really run, and each job has a fresh copy of the repository. Artifacts and the cache are directories. Unknown keys,
actions and expressions are errors, so that a workflow cannot use a feature that the tests ignore.
"""
import fnmatch
import re
import shutil
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

import yaml

EXPRESSION = re.compile(r"\$\{\{(.*?)\}\}")
TOKEN = re.compile(r"\s*('[^']*'|[=!]=|&&|\|\||!|\w+\(\)|[\w.-]+)\s*")
# Seconds after which a step hangs, however busy the machine is.
TIME_LIMIT = 300


def require_known(mapping, keys):
    unknown = set(mapping) - set(keys.split())
    assert not unknown, f"The emulator does not know {unknown}."


def copy(source, destination):
    """Copies a file or merges a directory. Links are followed."""
    destination.parent.mkdir(parents=True, exist_ok=True)
    if source.is_dir():
        shutil.copytree(source, destination, dirs_exist_ok=True)
    else:
        shutil.copy(source, destination)


def uploaded_files(path: Path, name: Path) -> dict[Path, Path]:
    """The files that actions/upload-artifact finds, by their names in the artifact. It follows links and skips hidden files."""
    if path.name.startswith(".") or not path.exists():
        return {}
    if not path.is_dir():
        return {name: path}
    return {key: file for child in path.iterdir() for key, file in uploaded_files(child, name / child.name).items()}


@dataclass
class Job:
    """A job on a fresh machine. `code` is the exit code of the first step that failed."""

    directory: Path
    environment: dict[str, str]
    code: int = 0
    log: str = ""
    permissions: dict[str, str] = field(default_factory=dict)

    def __post_init__(self):
        self.workspace, self.temp = self.directory / "work space", self.directory / "temp"
        self.workspace.mkdir(parents=True)
        self.temp.mkdir()
        self.environment = self.environment | {"HOME": str(self.directory), "TMPDIR": str(self.temp)}

    def shell(self, flags, script, environment):
        result = subprocess.run(
            ["bash", *flags, "-c", script], cwd=self.workspace, env=self.environment | environment, text=True,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=TIME_LIMIT,
        )
        self.log += f"$ {script}\n{result.stdout}"
        return result.returncode if result.returncode >= 0 else 128 - result.returncode


@dataclass
class Pipeline:
    """One run of a workflow. Jobs have names such as "verdict" and "shard 2"."""

    directory: Path
    repository: Path
    cache: Path
    environment: dict[str, str]
    # The jobs whose machine disappears, so that they fail and upload nothing.
    lost: tuple[str, ...] = ()
    jobs: dict[str, Job] = field(default_factory=dict)

    def __post_init__(self):
        self.artifacts = self.directory / "artifacts"
        self.artifacts.mkdir(parents=True, exist_ok=True)

    def start(self, name):
        job = self.jobs[name] = Job(self.directory / name, self.environment | {"JOB": name})
        job.code = int(name in self.lost)
        return job

    def instances(self, name):
        return [key for key in self.jobs if key.split()[0] == name]

    def has_passed(self, name):
        return bool(self.instances(name)) and all(self.jobs[key].code == 0 for key in self.instances(name))

    @property
    def log(self):
        return "".join(f"\n== {name}: exit code {job.code}\n{job.log}" for name, job in self.jobs.items())


def evaluate(expression, context, has_failed=False):
    """The value of a GitHub expression. `context` maps names such as "matrix.shard" to strings."""
    words = {"&&": "and", "||": "or", "!": "not", "==": "==", "!=": "!="}
    words |= {"always()": "True", "cancelled()": "False", "failure()": str(has_failed), "success()": str(not has_failed)}
    assert not TOKEN.sub("", expression), f"The emulator cannot read {expression}."
    # The outputs of a skipped step are empty.
    context = {token: "" for token in TOKEN.findall(expression) if token.startswith("steps.")} | context
    python = [words.get(token) or (token if token[0] == "'" else repr(context[token])) for token in TOKEN.findall(expression)]
    return eval(" ".join(python))


def expand(value, context):
    text = str(value).lower() if isinstance(value, bool) else str(value)
    return EXPRESSION.sub(lambda match: str(evaluate(match[1], context)), text)


def is_due(item, context, has_failed):
    """Whether a job or a step runs. A condition without a status function implies success()."""
    condition = EXPRESSION.sub(r"\1", item.get("if", "success()"))
    return ("()" in condition or not has_failed) and evaluate(condition, context, has_failed)


@dataclass
class GitHub(Pipeline):
    # The checkout that `uses: OWNER/eddy@REF` stands for.
    action: Path | None = None
    # The content of the file that was sent to code scanning.
    code_scanning: str | None = None

    def run(self, workflow):
        for name, definition in workflow["jobs"].items():
            require_known(definition, "runs-on timeout-minutes permissions strategy needs if steps")
            need = definition.get("needs")
            has_failed = need is not None and not self.has_passed(need)
            context = {f"needs.{need}.result": "failure" if has_failed else "success"}
            if not is_due(definition, context, has_failed):
                continue
            if "strategy" not in definition:
                self.run_job(name, definition, context)
                continue
            assert definition["strategy"]["fail-fast"] is False, "A failing shard would cancel the other shards."
            [(key, values)] = definition["strategy"]["matrix"].items()
            for value in values:
                matrix = {f"matrix.{key}": str(value), "strategy.job-total": str(len(values))}
                self.run_job(f"{name} {value}", definition, context | matrix)
        return self

    def run_job(self, name, definition, context):
        job = self.start(name)
        if name in self.lost:
            return
        job.environment |= {"RUNNER_TEMP": str(job.temp), "GITHUB_STEP_SUMMARY": str(job.directory / "summary.md")}
        job.permissions = definition.get("permissions", {})
        job.code = self.run_steps(job, definition["steps"], context | {"runner.temp": str(job.temp)}, {})

    def run_steps(self, job, steps, context, environment):
        """Returns the exit code of the first step that failed."""
        code = 0
        for step in steps:
            require_known(step, "name id if uses with run shell env")
            if not is_due(step, context, code != 0):
                continue
            if "run" in step:
                variables = {name: expand(value, context) for name, value in step.get("env", {}).items()}
                result, outputs = self.run_script(job, step, environment | variables)
            else:
                inputs = {name: expand(value, context) for name, value in step.get("with", {}).items()}
                result, outputs = self.use(job, step["uses"].split("@")[0], inputs, context)
            context = context | {f"steps.{step.get('id')}.outputs.{name}": value for name, value in outputs.items()}
            code = code or result
        return code

    def run_script(self, job, step, environment):
        files = {name: job.directory / name for name in ("GITHUB_OUTPUT", "GITHUB_PATH")}
        for file in files.values():
            file.write_text("")
        flags = {None: ["-e"], "bash": ["-eo", "pipefail"]}[step.get("shell")]
        code = job.shell(flags, step["run"], environment | {name: str(file) for name, file in files.items()})
        for directory in files["GITHUB_PATH"].read_text().splitlines():
            job.environment["PATH"] = f"{directory}:{job.environment['PATH']}"
        return code, dict(line.split("=", 1) for line in files["GITHUB_OUTPUT"].read_text().splitlines())

    def use(self, job, action, inputs, context):
        """Returns an action's exit code and outputs."""
        match action:
            case "OWNER/eddy":
                return self.run_action(job, inputs, context), {}
            case "actions/checkout":
                copy(self.repository, job.workspace)
            case "actions/cache/restore":
                if not (self.cache / inputs["key"]).exists():
                    return 0, {"cache-hit": ""}
                copy(self.cache / inputs["key"], Path(inputs["path"]))
                return 0, {"cache-hit": "true"}
            case "actions/cache/save":
                copy(Path(inputs["path"]), self.cache / inputs["key"])
            case "actions/upload-artifact":
                require_known(inputs, "name path overwrite")
                artifact = self.artifacts / inputs["name"]
                assert not artifact.exists(), f"Two jobs upload {artifact.name}."
                files = {}
                for path in map(Path, inputs["path"].splitlines()):
                    files |= uploaded_files(path, Path("" if path.is_dir() else path.name))
                if rejected := [name for name in files if re.search(r'[":<>|*?\r\n]', str(name))]:
                    job.log += f"An artifact cannot contain {rejected[0]}.\n"
                    return 1, {}
                for name, file in files.items():
                    copy(file, artifact / name)
                    (artifact / name).chmod(0o644)
            case "actions/download-artifact":
                assert inputs["merge-multiple"] == "true"
                for artifact in self.artifacts.iterdir():
                    if fnmatch.fnmatch(artifact.name, inputs["pattern"]):
                        copy(artifact, Path(inputs["path"]))
            case "github/codeql-action/upload-sarif":
                assert job.permissions["security-events"] == "write"
                if not Path(inputs["sarif_file"]).exists():
                    return 1, {}
                self.code_scanning = Path(inputs["sarif_file"]).read_text()
            case _:
                raise AssertionError(f"The emulator does not know {action}.")
        return 0, {}

    def run_action(self, job, inputs, context):
        action = yaml.safe_load((self.action / "action.yml").read_text())
        require_known(inputs, " ".join(action["inputs"]))
        runner = {"runner.temp": context["runner.temp"]}
        values = {name: expand(definition["default"], runner) for name, definition in action["inputs"].items()} | inputs
        context = runner | {f"inputs.{name}": value for name, value in values.items()}
        return self.run_steps(job, action["runs"]["steps"], context, {"GITHUB_ACTION_PATH": str(self.action)})


@dataclass
class GitLab(Pipeline):
    """Each job has a directory in `artifacts`."""

    def run(self, workflow):
        for name, definition in workflow.items():
            require_known(definition, "image variables cache script artifacts needs parallel when")
            if definition.get("when") != "always" and not all(map(self.has_passed, definition.get("needs", []))):
                continue
            if "parallel" not in definition:
                self.run_job(name, definition, {})
            for index in range(1, definition.get("parallel", 0) + 1):
                variables = {"CI_NODE_INDEX": str(index), "CI_NODE_TOTAL": str(definition["parallel"])}
                self.run_job(f"{name} {index}", definition, variables)
        return self

    def run_job(self, name, definition, variables):
        job = self.start(name)
        if name in self.lost:
            return
        variables = variables | definition.get("variables", {}) | {"CI_PROJECT_DIR": str(job.workspace)}
        cache, artifacts = definition.get("cache", {}), definition.get("artifacts", {})
        cached = self.cache / re.sub(r"\$(\w+)", lambda match: variables[match[1]], cache.get("key", "none"))
        needed = [self.artifacts / key for need in definition.get("needs", []) for key in self.instances(need)]
        for source in filter(Path.exists, [self.repository, cached, *needed]):
            copy(source, job.workspace)
        job.code = job.shell(["-eo", "pipefail"], "\n".join(definition["script"]), variables)
        if job.code == 0:
            self.keep(job, cache.get("paths", []), cached)
        if job.code == 0 or artifacts.get("when") == "always":
            self.keep(job, artifacts.get("paths", []), self.artifacts / name)
            self.keep(job, artifacts.get("reports", {}).values(), self.artifacts / f"reports of {name}")

    def keep(self, job, paths, destination):
        for path in paths:
            if (job.workspace / path).exists():
                copy(job.workspace / path, destination / path)
