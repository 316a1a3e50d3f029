"""What the tests of documents share: code blocks, a shell, and the comparison with quoted output."""
import os
import re
import signal
import subprocess
import sys
import tempfile
import threading
import time
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]
CHAPTERS = ROOT / "docs" / "tutorials" / "maelstrom"
# .ci/install-tools puts the wheels here, so that a document installs packages without a network.
WHEELS = ROOT / ".build" / "wheels"
# Whether pip may download further packages.
IS_ONLINE = bool(os.environ.get("EDDY_DOCS_ONLINE"))
# The groups are the language and the text.
BLOCK = re.compile(r"^ *```([^\n]*)\n(.*?)^ *```$", re.MULTILINE | re.DOTALL)
# In quoted output it stands for any text.
GAP = "[…]"
# The phases of a run in real time, as its progress line names them.
PHASE = r"starting the nodes|setting up|running|waiting for [\w ]+|recovering|final operations|finished|failed"
# Lines that no comparison sees. Whether Eddy prints most of them, and how often, depends on the speed of the machine.
PROGRESS = re.compile(
    r"^(?:(?:shrinking: |sweeping: |explaining: |Rerunning |data: |[\d.,]+ \w+ of virtual time after ).*"
    r"|\w+ seed \d+ for the sweep report\."
    rf"|(?:{PHASE})(?:, \d+ s left)?(?: · .*)?)\n",
    re.MULTILINE,
)
# Seconds after which a command hangs, however busy the machine is.
TIME_LIMIT = 600
# Ends the commands of all threads. They have sessions of their own, which Control-C does not reach.
STOP = threading.Event()


@dataclass(frozen=True)
class Result:
    """The end of a shell. The output is that of both streams, without lines of progress."""

    code: int
    output: str


def environment() -> dict[str, str]:
    """The variables of commands: no browser opens, pip stays offline, and no flag of a calling make reaches them."""
    variables = {name: value for name, value in os.environ.items() if not name.startswith("MAKE")}
    offline = {"PIP_NO_INDEX": "1", "PIP_FIND_LINKS": str(WHEELS)}
    return variables | {"BROWSER": "true"} | ({} if IS_ONLINE else offline)


def run(commands: str, folder: Path) -> Result:
    """Runs commands in a shell. At the time limit it is killed with its children."""
    variables = environment()
    with tempfile.TemporaryDirectory() as programs, tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as output:
        # A version manager's wrapper of Python would take longer than the runs.
        Path(programs, "python3").symlink_to(sys.executable)
        variables["PATH"] = programs + os.pathsep + variables["PATH"]
        with subprocess.Popen(
            ["sh", "-c", commands], cwd=folder, env=variables, stdin=subprocess.DEVNULL, stdout=output, stderr=output,
            start_new_session=True,
        ) as shell:
            deadline = time.monotonic() + TIME_LIMIT
            try:
                while shell.poll() is None and time.monotonic() < deadline:
                    if STOP.wait(0.02):
                        raise KeyboardInterrupt
            finally:
                if shell.poll() is None:
                    os.killpg(shell.pid, signal.SIGKILL)
                    output.write("The command did not end in time.\n")
        output.seek(0)
        return Result(shell.returncode, PROGRESS.sub("", output.read()))


def pattern(quoted: str) -> str:
    """A regular expression for quoted output, however its lines are broken, and without its lines of progress."""
    parts = PROGRESS.sub("", quoted).split(GAP)
    return ".*".join(r"\s+".join(map(re.escape, part.split())) for part in parts)


def is_whole(quoted: str, output: str) -> bool:
    """Whether a document quotes all of an output."""
    return re.fullmatch(pattern(quoted), output.strip(), re.DOTALL) is not None


def is_excerpt(quoted: str, output: str) -> bool:
    """Whether a document quotes a part of an output that begins and ends with whole words."""
    return re.search(rf"(?<!\S){pattern(quoted)}(?!\S)", output, re.DOTALL) is not None
