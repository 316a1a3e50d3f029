"""The rules of commands.py: which commands are skipped, how long ones are cut down, and how each must end."""
import os
import re
import shutil
import subprocess

from documents import IS_ONLINE, WHEELS

VALID, INVALID, UNKNOWN, USAGE, CRASHED = 0, 1, 2, 254, 255

# A command is run only if it begins so.
KNOWN = re.compile(
    r"([A-Z_]+=\S* )*"
    r"(eddy|eddy-node|parallel eddy|for .*; do eddy|cat|cc|cd|chmod|cp|diff|echo|export|grep|head|jq|ls|mkdir|patch|printf|python3"
    r"|rm -rf store|sed|tail|tar"
    r"|make maelstrom-\S+|\S+/test\.sh|\S+/sweep\.py)(\s|$)"
)

PIP_INSTALL = "python3 -m pip install"

# Beginnings of commands that are never run, with the reason.
NEVER = {
    r"sudo ": "it changes the machine",
    r"swift test$": ".ci/run runs it",
    r"(docker|podman) ": "it needs a container engine",
    r"cluster/": "it needs a cluster",
    r"gh run download |eddy replay \.\./artifact": "it needs an artifact from GitHub",
    r"maelstrom |make \S+ MAELSTROM=": "it needs Maelstrom",
    r"eddy challenge raft\S* --bin \./node\.py": "it needs the reader's Raft node",
    r"make (build|test|test-long|doc-tests|tutorial|page-tests|examples|docs|lint|api|install|-k)( [A-Z]+=\S+)*$":
        ".ci/run makes the target",
}

# A word of a command, and the program or file that the command then needs.
NEEDS = {
    r"^parallel ": "parallel",
    r"\bjq ": "jq",
    rf"^{PIP_INSTALL} |Examples/Compose|/sweep\.py|-m pytest": str(WHEELS),
    r" --hosts ": "/dev/net/tun",
    r"/etcd\w*\.py": "etcd",
    r"/redis\.py": "redis-sentinel",
    r"/(redis_)?set\.py": "redis-server",
    r"--test client:test|test_crash\.py": "redis-server",
    r"/tarantool\.py": "tarantool",
    r"/zookeeper\.py": "/usr/share/java/zookeeper.jar",
    r"/nats\.py": "nats-server",
    r"Clusters/valkey": "valkey-server",
    r"/garage\.py": "garage",
    r"/galera\.py": "mariadbd",
    r"/ovsdb\.py": "ovsdb-server",
    r"/postgresql\.py": "/usr/lib/postgresql",
}
# The faults of the stale read are fitted to this version.
ETCD_VERSION = "3.4.23"
# The seed of the lost messages in real-server-bugs.md is one of this version.
NATS_VERSION = "2.9.10"

# A document shows these programs only in runs that fail.
BUGGY = re.compile(r"--bin \S*\b(BuggyNodes/\w+|Nodes/Python/counter)\.py")
SEEDS = re.compile(r"--seeds (\d+)\.\.(\d+)")
# The groups are the fault without its times, and the first seed.
SERVER_POWER_LOSS = re.compile(r"--time-limit 12 (--fault 'power-loss \S+) 8\.\.9' --seeds (\d+)\.\.\d+")
# Further flags with which a command prints its quoted output sooner.
SHORTCUTS = {
    # Shrinking starts halfway. Each of its runs starts many Python processes.
    "eddy simulate --nemesis pause --time-limit 8 --seed 2 --shrink": " --concurrency 1 --operations 4 --faults 2",
}


def reason_to_skip(command: str) -> str | None:
    """Why a command cannot be run here; None if it can."""
    for beginning, reason in NEVER.items():
        if re.match(beginning, command):
            return reason
    for word, need in NEEDS.items():
        if re.search(word, command) and not (os.access(need, os.R_OK) if need.startswith("/") else shutil.which(need)):
            return f"it needs {need}"
    if re.search(r"/sweep\.py (?!zodb|sqlite)", command) and not IS_ONLINE:
        return "it downloads a large package; make store-bugs runs it"
    if "/etcd_proxy.py" in command and ETCD_VERSION not in subprocess.getoutput("etcd --version"):
        return f"it needs etcd {ETCD_VERSION}"
    if re.search(r"/nats\.py .*--seed ", command) and NATS_VERSION not in subprocess.getoutput("nats-server --version"):
        return f"it needs NATS {NATS_VERSION}"
    return None


def cut_down(command: str, is_compose: bool) -> str:
    """A shorter form of a command whose output is not quoted."""
    if command.startswith("make "):
        return f"{command} --assume-old=build MAELSTROM= TIME=3"
    if BUGGY.search(command):
        return SEEDS.sub(r"\g<0> --until-failure", command)
    if "--bin Examples/Servers/" in command and SERVER_POWER_LOSS.search(command):
        # Servers start slowly, and a sweep would run a failing seed twice.
        return SERVER_POWER_LOSS.sub(r"--time-limit 3 \1 1..2' --seed \2", command)
    # Eddy's own nodes are fast, and each `--part` needs a seed.
    count = 1 if "--bin" in command else 2 if is_compose else 32
    command = SEEDS.sub(lambda seeds: f"--seeds {seeds[1]}..{min(int(seeds[2]), int(seeds[1]) + count - 1)}", command)
    # Faults at fixed times need the whole run.
    return command if "--fault" in command else re.sub(r"--time-limit \d\d+", "--time-limit 5", command)


def exit_codes(command: str, quoted: str | None) -> set[int]:
    """The codes with which a command may end. A quoted verdict decides."""
    for verdict, code in (
        (r"^Invalid|\b[1-9]\d* failing", INVALID), (r"^Unknown", UNKNOWN), (r"^Valid|\b0 failing", VALID),
        (r"^FAILED +node \w+ crashed", CRASHED), (r"^error: ", USAGE),
    ):
        if re.search(verdict, quoted or "", re.MULTILINE):
            return {code}
    if BUGGY.search(command):
        return {INVALID}
    # What one seed shows of a server depends on its version, and in real time on the machine's load.
    if "--bin Examples/Servers/" in command and "--seeds" in command or " --hosts " in command:
        # A server may refuse the files that a loss of power has left.
        return {VALID, INVALID, UNKNOWN} | ({CRASHED} if "power-loss" in command else set())
    return {VALID}
