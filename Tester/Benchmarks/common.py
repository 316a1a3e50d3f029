"""What the tester's benchmarks share. Each of their directories has a link to this file."""

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BUILD = ROOT / ".build" / "release"
EDDY, NODE = BUILD / "eddy", BUILD / "eddy-node"
# The directory of the link, and so of the script that imports it.
HERE = Path(__file__).absolute().parent
# Where its measurements are written.
DOCUMENTS = HERE / "Results"


def child_cpu_seconds() -> float:
    times = os.times()
    return times.children_user + times.children_system
