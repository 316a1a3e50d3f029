"""Emulates as much of sbatch and kubectl as Examples/CI/cluster uses: schedulers.py PROGRAM ARGUMENTS...

The jobs' commands really run, one after another. The directory CLUSTER holds the state, and `codes` there lists the exit code
of each attempt. The job that LOST names, such as "shard 2", never starts.
"""
import json
import os
import subprocess
import sys
from pathlib import Path

CLUSTER = Path(os.environ["CLUSTER"])


def attempt(name, command, environment, log):
    if name == os.environ.get("LOST"):
        return None
    with open(log, "a") as output:
        code = subprocess.call(command, env=os.environ | environment | {"JOB": name}, stdout=output, stderr=output)
    with open(CLUSTER / "codes", "a") as codes:
        print(code, file=codes)
    return code


def sbatch(*arguments):
    flags = dict(argument.partition("=")[::2] for argument in arguments)
    if "--array" not in flags:
        assert flags["--dependency"] == "afterany:7" and "--wait" in flags, flags
        sys.exit(attempt("merge", [arguments[-1]], {}, flags["--output"]))
    first, last = map(int, flags["--array"].split("-"))
    for task in map(str, range(first, last + 1)):
        log = flags["--output"].replace("%a", task)
        attempt(f"shard {task}", ["sh", "-c", flags["--wrap"]], {"SLURM_ARRAY_TASK_ID": task}, log)
    print("7;cluster")


def run_index(spec, index, log):
    """Whether an index of a Job succeeds within its retries."""
    [container] = spec["template"]["spec"]["containers"]
    command = [word.replace("$$", "$") for word in container["command"]]
    environment = {entry["name"]: entry["value"].replace("/results/", f"{CLUSTER}/results/") for entry in container["env"]}
    name = container["name"]
    if spec.get("completionMode") == "Indexed":
        name, environment["JOB_COMPLETION_INDEX"] = f"{name} {index + 1}", str(index)
    rules = [rule for rule in spec["podFailurePolicy"]["rules"] if rule["action"] == "FailIndex"]
    for _ in range(1 + spec.get("backoffLimitPerIndex", 0)):
        code = attempt(name, command, environment, log)
        if code == 0 or any(code in rule["onExitCodes"]["values"] for rule in rules):
            break
    return code == 0


def kubectl(verb, target, *arguments):
    if verb == "create":
        # The import is slow, and the other calls do not need it.
        import yaml

        for job in yaml.safe_load_all(sys.stdin):
            (CLUSTER / job["metadata"]["name"]).write_text(json.dumps(job["spec"]))
        return
    path = CLUSTER / target.removeprefix("job/")
    spec, log = json.loads(path.read_text()), path.with_suffix(".log")
    if verb == "patch":
        assert spec["suspend"], "The Job did not wait."
        path.write_text(json.dumps(spec | json.loads(arguments[-1])["spec"]))
    elif verb == "logs":
        print(log.read_text())
    else:
        assert verb == "get" and not spec.get("suspend"), (verb, spec)
        successes = [run_index(spec, index, log) for index in range(spec.get("completions", 1))]
        print("SuccessCriteriaMet Complete" if all(successes) else "FailureTarget Failed")


if __name__ == "__main__":
    {"sbatch": sbatch, "kubectl": kubectl}[sys.argv[1]](*sys.argv[2:])
