#!/usr/bin/env python3
"""The reference solution of the Raft lab. Without switches, it passes all steps.

    reference.py [SWITCH...] [DIRECTORY]

A switch selects a correct variant (raft/variants.py) or plants a bug (raft/mistakes.py). The switches `step-2` to `step-6`
remove what later steps add. The directory's path must contain a slash, so that a misspelled switch is an error.
"""

import os
import sys

sys.path.insert(1, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../../Examples/Raft"))

from raft.switches import SWITCHES, node_class
from runtime import run


def main():
    switches = sys.argv[1:]
    directory = switches.pop() if switches and "/" in switches[-1] else None
    for switch in switches:
        if switch not in SWITCHES:
            sys.exit(f"Unknown switch: {switch}\nThe switches are: {', '.join(SWITCHES)}")
    run(node_class(switches), directory)


if __name__ == "__main__":
    main()
