#!/usr/bin/env python3
"""Generates random Compose projects, and records how Docker Compose reads them.

Each project OUTDIR/N gets a file `case.json` with the flags, the environment variables and the expected services.
Projects that Docker Compose rejects or that could not run are deleted, which leaves gaps in the numbers.
`case.json` contains absolute paths, so do not move OUTDIR.
"""

import argparse
import json
import re
import shutil
import subprocess
import sys
from pathlib import Path
from random import Random
from typing import Any

from projects import Project
from values import Fields

MILLISECONDS = {"h": 3_600_000, "m": 60_000, "s": 1000, "ms": 1}


class Rejected(Exception):
    """Docker Compose rejects the project, or the project could not run."""


def unescaped(value: Any) -> Any:
    """Replaces the `$$` that `config` prints for every `$`."""
    if isinstance(value, dict):
        return {unescaped(key): unescaped(item) for key, item in value.items()}
    if isinstance(value, list):
        return [unescaped(item) for item in value]
    return value.replace("$$", "$") if isinstance(value, str) else value


def assignments(variables: Fields | None) -> list[str]:
    return sorted(f"{name}={value}" for name, value in (variables or {}).items() if value is not None)


def restart(service: Fields) -> str:
    if policy := service.get("deploy", {}).get("restart_policy"):
        condition, attempts = policy.get("condition"), policy.get("max_attempts")
    else:
        condition, _, attempts = service.get("restart", "no").partition(":")
    if condition == "on-failure":
        return f"on-failure:{attempts}" if int(attempts or 0) else "on-failure"
    return "always" if condition in ("always", "unless-stopped", "any") else "no"


def health_check(service: Fields) -> Fields | None:
    check = service.get("healthcheck", {})
    kind, *arguments = check.get("test") or ["NONE"]
    if check.get("disable") or kind == "NONE":
        return None
    if kind == "CMD-SHELL":
        arguments = ["/bin/sh", "-c", *arguments]
    parts = re.findall(r"([\d.]+)(ms|h|m|s)", check.get("interval", "30s"))
    interval = round(sum(float(number) * MILLISECONDS[unit] for number, unit in parts))
    return {"arguments": arguments, "intervalMs": interval, "retries": check.get("retries") or 3}


def mounts(service: Fields, config: Fields) -> list[str]:
    # Each entry is the target, the type, the source and whether the mount is read-only.
    entries = [(m["target"], m["type"], m.get("source"), m.get("read_only")) for m in service.get("volumes", [])]
    # Eddy calls a volume by its `name` key, if it has one. Docker's default name has the project's name as a prefix.
    names = {key: volume["name"] for key, volume in config.get("volumes", {}).items()}
    renamed = {key: name for key, name in names.items() if name != f"{config['name']}_{key}"}
    entries = [(target, kind, renamed.get(source, source), read_only) for target, kind, source, read_only in entries]
    for entry in service.get("tmpfs", []):
        target, _, options = entry.partition(":")
        entries.append((target, "tmpfs", None, "ro" in options.split(",")))
    for key, directory in (("secrets", "/run/secrets"), ("configs", "/")):
        for entry in service.get(key, []):
            target = str(Path(directory, entry.get("target") or entry["source"]))
            entries.append((target, "bind", config[key][entry["source"]]["file"], True))
    if len({entry[0] for entry in entries}) < len(entries):
        raise Rejected("two mounts have the same target")
    lines = []
    for target, kind, source, read_only in entries:
        if kind == "bind":
            if not Path(source).is_absolute() or not Path(source).exists():
                raise Rejected(f"the bind source {source} is relative or does not exist")
            # Compose keeps the trailing slash of an absolute source, which makes no difference to the mount.
            source = str(Path(source))
        lines.append(" ".join([target, kind, *([] if kind == "tmpfs" else [source]), "ro" if read_only else "rw"]))
    return sorted(lines)


def dependencies(service: Fields, config: Fields) -> list[str]:
    lines = []
    for name, dependency in service.get("depends_on", {}).items():
        if dependency["condition"] == "service_healthy" and not health_check(config["services"].get(name, {})):
            raise Rejected(f"{name} has no health check to wait for")
        lines.append(f"{name} {dependency['condition']} {'required' if dependency.get('required') else 'optional'}")
    return sorted(lines)


def build(service: Fields) -> Fields | None:
    if "build" not in service:
        return None
    fields = service["build"]
    if not Path(fields["context"]).is_dir():
        raise Rejected(f"the build context {fields['context']} does not exist")
    return {key: fields.get(key) for key in ("context", "dockerfile", "target")} | {"args": assignments(fields.get("args"))}


def expected_service(name: str, config: Fields) -> Fields:
    service = config["services"][name]
    if not service.get("command"):
        raise Rejected(f"{name} has no command")
    return {
        "image": service.get("image") or f"{config['name']}-{name}",
        "arguments": (service.get("entrypoint") or []) + service["command"],
        "environment": assignments(service.get("environment")),
        "user": service.get("user") or None,
        "workingDirectory": service.get("working_dir") or "/",
        "hostname": service.get("hostname") or name,
        "restart": restart(service),
        "healthCheck": health_check(service),
        "dependencies": dependencies(service, config),
        "mounts": mounts(service, config),
        "build": build(service),
    }


def expected_case(docker_compose: str, project: Project) -> Fields:
    command = [docker_compose]
    for flag, paths in (("-f", project.files), ("--env-file", project.env_files)):
        command += [word for path in paths for word in (flag, path)]
    command += ["config", "--format", "json"]
    result = subprocess.run(command, cwd=project.root, env=project.variables, capture_output=True, text=True, timeout=60)
    if result.returncode != 0:
        raise Rejected(result.stderr.strip().rpartition("\n")[2])
    config = unescaped(json.loads(result.stdout))
    if not config.get("services"):
        raise Rejected("no service is enabled")
    return {
        "files": project.files,
        "envFiles": project.env_files,
        "variables": project.variables,
        "name": config["name"],
        "services": {name: expected_service(name, config) for name in config["services"]},
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("docker_compose", metavar="DOCKER_COMPOSE", help="the docker-compose program")
    parser.add_argument("directory", metavar="OUTDIR", type=Path, help="a new or empty directory")
    parser.add_argument("count", metavar="COUNT", type=int, help="the number of projects to generate")
    parser.add_argument("--seed", metavar="N", type=int, default=0, help="selects the projects (default: 0)")
    options = parser.parse_args()
    program = shutil.which(options.docker_compose)
    if program is None:
        parser.error(f"{options.docker_compose} is not an executable file")
    directory = options.directory.resolve()
    if directory.exists() and any(directory.iterdir()):
        parser.error(f"{directory} is not empty")

    rejected = 0
    for number in range(options.count):
        project = Project(Random(f"{options.seed}/{number}"), directory / str(number))
        project.write()
        try:
            case = expected_case(str(Path(program).absolute()), project)
            project.save("case.json", json.dumps(case, indent=2, ensure_ascii=False) + "\n")
        except Rejected as reason:
            print(f"Deleted project {number}: {reason}", file=sys.stderr)
            shutil.rmtree(project.root)
            rejected += 1
    print(f"Kept {options.count - rejected} of {options.count} projects in {directory}.")
    if rejected * 3 > options.count:
        sys.exit("More than a third of the projects were rejected.")


if __name__ == "__main__":
    main()
