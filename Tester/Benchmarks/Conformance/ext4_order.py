"""Decides whether one directory after a loss of power holds something newer than another.

The calls are made once more without a loss. That gives the names after each call, and the values that each byte of each
file has had, in order. A byte is absent beyond the end of its file, and is zero between its file's growth and its data.
"""
import itertools
import os
import tempfile

from ext4_calls import Calls, Tree, runs, split, tree
from ext4_scenarios import Scenario

ABSENT, ZERO = "", "_"


class WithoutWaits(Calls):
    def syncfs(self) -> None: pass
    def wait(self, milliseconds: int) -> None: pass
    def expire(self) -> None: pass


def ends(contents: str) -> list[tuple[int, str]]:
    """The offset at which each run of a file ends, and its letter."""
    parts = [] if contents == "empty" else contents.split()
    return list(zip(itertools.accumulate(int(part[1:]) for part in parts), (part[0] for part in parts)))


def byte(contents: str, offset: int) -> str:
    return next((letter for end, letter in ends(contents) if offset < end), ABSENT)


def size(contents: str) -> int:
    return max((end for end, _ in ends(contents)), default=0)


def is_file(contents: str) -> bool:
    return contents != "directory" and not contents.startswith("to ")


def names(found: Tree) -> Tree:
    return {path: "file" if is_file(contents) else contents for path, contents in found.items()}


class History:
    def __init__(self, scenario: Scenario) -> None:
        # After each call: the names, and the inode of each file.
        self.steps: list[tuple[Tree, dict[str, int]]] = []
        self.versions: dict[int, list[str]] = {}
        with tempfile.TemporaryDirectory() as directory:
            calls, held = WithoutWaits(directory), []
            calls.prepare(scenario.before)
            for call in ["", *split(scenario.calls)]:
                calls(call)
                found = tree(directory)
                inodes = {path: os.stat(f"{directory}/{path}").st_ino for path in found if is_file(found[path])}
                for path, inode in inodes.items():
                    if inode not in self.versions:
                        # An open file keeps its number.
                        held.append(os.open(f"{directory}/{path}", os.O_PATH))
                        self.versions[inode] = [runs(b"")] if call else []
                    self.versions[inode].append(found[path])
                self.steps.append((names(found), inodes))
            calls.close()
            for file in held:
                os.close(file)

    def values(self, inode: int, offset: int) -> list[str]:
        values: list[str] = []
        for contents in self.versions[inode]:
            value = byte(contents, offset)
            values += [ZERO, value] if value != ABSENT and values[-1:] == [ABSENT] else [value]
        return values

    def times_of_size(self, inode: int, wanted: int) -> list[tuple[int, int]]:
        """When a file has had a size, in order. A file that grows has each size on the way."""
        sizes = [size(contents) for contents in self.versions[inode]]
        return [(step, wanted) for step, now in enumerate(sizes) if wanted == now or step and sizes[step - 1] < wanted < now]

    def file_is_no_newer(self, inode: int, one: str, other: str) -> bool:
        early, late = self.times_of_size(inode, size(one)), self.times_of_size(inode, size(other))
        if not early or not late or early[0] > late[-1]:
            return False
        for offset in {0, *(end for contents in [one, other, *self.versions[inode]] for end, _ in ends(contents))}:
            values = self.values(inode, offset)
            if byte(one, offset) not in values or byte(other, offset) not in values[values.index(byte(one, offset)):]:
                return False
        return True

    def is_no_newer(self, one: Tree, other: Tree) -> bool:
        """Whether all of `one` has been there, no later than what `other` has in its place."""
        for (early_names, early), (late_names, late) in itertools.combinations_with_replacement(self.steps, 2):
            if early_names == names(one) and late_names == names(other):
                others = {inode: other[path] for path, inode in late.items()}
                if all(self.file_is_no_newer(inode, one[path], others.get(inode, one[path])) for path, inode in early.items()):
                    return True
        return one == other
