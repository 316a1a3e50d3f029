"""Scenarios for ext4.py: a table with measured answers, and random ones. ext4_calls.py defines the calls."""
import random
from collections.abc import Sequence
from dataclasses import dataclass

from ext4_calls import split


@dataclass(frozen=True)
class Scenario:
    """`before` is durable when `calls` begin. The power fails when they end."""

    before: str
    calls: str
    # The least that ext4 has left.
    left: str = ""
    # What the model leaves, where it differs.
    model: str | None = None
    # Why the model keeps more, where that is a known limit.
    limit: str = ""

    def __str__(self) -> str:
        return f"{self.before} | {self.calls}"

    @property
    def failing_syncs(self) -> list[str]:
        return [call for call in split(self.calls) if call.startswith("fail ")]


def after(before: str, *rows: tuple[str, ...]) -> list[Scenario]:
    return [Scenario(before, *row) for row in rows]


SMALL = "create a; append a 100"
# Written block by block, so that the kernel caches the blocks one by one.
BLOCKS = "create a; append a 4096; append a 4096"
SPARSE = "create a; fallocate a 0 4096; truncate a 8192"

TABLE = {
    "Writes with and without fsync": after(
        SMALL,
        ("append a 50", "a: A100"),
        ("write a 0 50", "a: A100"),
        ("append a 5000; fsync a", "a: A100 B5000"),
        ("append a 5000; fdatasync a", "a: A100 B5000"),
        ("append a 50; fsync a; append a 50", "a: A100 B50"),
        ("write a 100 50 O_DSYNC", "a: A100 B50"),
        ("write a 100 50 O_SYNC", "a: A100 B50"),
        ("store a 0 50", "a: A100"),
        ("store a 0 50; msync a 0 50", "a: B50 A50"),
        ("store a 0 50; fsync a", "a: B50 A50"),
        ("append a 5000; create b; syncfs", "a: A100 B5000, b: empty"),
        ("append a 5000; create b; fsync b", "a: A100 _3996, b: empty"),
    ),
    "Syncing a range of a file": after(
        BLOCKS,
        ("write a 0 10; write a 4096 10 O_DSYNC", "a: A4096 D10 B4086"),
        ("write a 0 10; write a 4096 10 O_SYNC", "a: A4096 D10 B4086"),
        ("write a 0 10; write a 20 10 O_DSYNC", "a: C10 A10 D10 A4066 B4096"),
        ("store a 0 10; store a 4096 10; msync a 4096 10", "a: A4096 D10 B4086"),
        ("append a 4096; write a 12288 10 O_DSYNC", "a: A4096 B4096 _4096 D10"),
        ("append a 4096; write a 0 10 O_DSYNC", "a: D10 A4086 B4096"),
    ),
    "Direct I/O": after(
        BLOCKS + "; create b; append b 100",
        ("direct a 0 4096", "a: A4096 B4096, b: C100"),
        ("direct a 0 4096; fdatasync a", "a: D4096 B4096, b: C100"),
        ("direct a 0 4096; fdatasync b", "a: D4096 B4096, b: C100", "a: A4096 B4096, b: C100"),
        ("direct a 0 4096; commit", "a: D4096 B4096, b: C100"),
        ("direct a 8192 4096", "a: A4096 B4096, b: C100"),
        ("direct a 8192 4096; fdatasync a", "a: A4096 B4096 D4096, b: C100"),
        ("direct a 8192 4096; fdatasync b", "a: A4096 B4096, b: C100"),
        ("direct a 8192 4096; commit", "a: A4096 B4096 D4096, b: C100"),
        ("write a 0 10; direct a 4096 4096; commit", "a: A4096 E4096, b: C100"),
    ),
    "Background commits and writeback": after(
        SMALL,
        ("create b; wait 4500", "a: A100"),
        ("create b; wait 6500", "a: A100, b: empty"),
        ("rename a b; wait 6500", "b: A100"),
        ("unlink a; wait 6500", "nothing"),
        ("empty a; append a 50; wait 6500", "a: empty"),
        ("empty a; append a 50; close a; wait 6500", "a: B50"),
        ("create b; append b 50; rename b a; wait 6500", "a: B50"),
        ("create b; append b 50; rename b c; wait 6500", "a: A100, c: empty"),
        ("append a 5000; wait 20000", "a: A100 _3996"),
        ("append a 5000; expire", "a: A100 B5000"),
        ("write a 0 50; expire; commit", "a: B50 A50"),
    ),
    "Creating, renaming and deleting files": after(
        SMALL,
        ("create b; mkdir d; link a c; symlink a s; unlink a", "a: A100"),
        ("create b; mkdir d; link a c; symlink a s; unlink a; fsync .", "b: empty, c: A100, d: directory, s: to a"),
        ("create b; fdatasync .; create c", "a: A100, b: empty"),
        ("mkdir d; rename a d/a; commit; rename d e; unlink e/a; rmdir e", "d: directory, d/a: A100"),
        ("create b; append b 50; fsync b; rename b a", "a: A100, b: B50"),
        ("create b; append b 50; fsync b; rename b a; fsync .", "a: B50"),
        ("tmpfile b 50 fsync", "a: A100"),
        ("tmpfile b 50 fsync; fsync b", "a: A100, b: B50"),
        ("tmpfile b 50 fsync; fdatasync b", "a: A100"),
    ),
    "Which syncs commit the journal and make the new file b durable": after(
        SMALL,
        ("create b; fsync a", "a: A100"),
        ("create b; fdatasync a", "a: A100"),
        ("create b; write a 0 50; fsync a", "a: B50 A50, b: empty"),
        ("create b; write a 0 50; fdatasync a", "a: B50 A50"),
        ("create b; append a 50; fsync a", "a: A100 B50, b: empty"),
        ("create b; append a 50; fdatasync a", "a: A100 B50, b: empty"),
        ("create b; truncate a 50; fsync a", "a: A50, b: empty"),
        ("create b; truncate a 50; fdatasync a", "a: A50, b: empty"),
        ("create b; truncate a 200; fsync a", "a: A100 _100, b: empty"),
        ("create b; truncate a 200; fdatasync a", "a: A100 _100, b: empty"),
        ("create b; link a c; fsync a", "a: A100, b: empty, c: A100"),
        ("create b; link a c; fdatasync a", "a: A100"),
        ("create b; rename a c; rename c a; fsync a", "a: A100, b: empty"),
        ("create b; rename a c; rename c a; fdatasync a", "a: A100"),
        ("create b; create c; fdatasync c", "a: A100, b: empty, c: empty"),
        ("create b; write a 0 50 O_SYNC", "a: B50 A50, b: empty"),
        ("create b; write a 0 50 O_DSYNC", "a: B50 A50"),
        ("create b; store a 0 50; msync a 0 50", "a: B50 A50"),
        ("append a 50; commit; create b; fsync a", "a: A100 B50"),
        ("append a 5000; commit; create b; fdatasync a", "a: A100 B5000, b: empty"),
        ("write a 0 1; fsync a; create b; write a 0 50; fsync a", "a: C50 A50"),
    ) + after(
        SPARSE,
        ("create b; write a 0 50; fdatasync a", "a: A50 _8142, b: empty"),
        ("create b; write a 4096 50; fdatasync a", "a: _4096 A50 _4046, b: empty"),
        ("create b; fallocate a 4096 50; fdatasync a", "a: _8192, b: empty", "a: _8192"),
    ) + after(
        "mkdir d",
        ("create b; fsync d", "b: empty, d: directory", "d: directory"),
    ),
    "Journal commits without the file's data": after(
        SMALL,
        ("write a 0 50; commit", "a: A100"),
        ("append a 50; commit", "a: A100 _50"),
        ("append a 5000; commit", "a: A100 _3996"),
        ("write a 5000 50; commit", "a: A100"),
        ("truncate a 50; commit", "a: A50"),
        ("truncate a 50; truncate a 100; commit", "a: A50 _50"),
        ("truncate a 9000; commit", "a: A100 _8900"),
        ("append a 5000; truncate a 4500; commit", "a: A100 _4400"),
        ("fallocate a 0 9000; write a 5000 50; commit", "a: A100 _8900"),
        ("reserve a 0 9000; append a 5000; commit", "a: A100 _3996"),
        ("empty a; append a 50; commit", "a: empty"),
        ("create b; append b 50; rename b c; commit", "a: A100, c: empty"),
        ("create b; append b 50; link b c; commit", "a: A100, b: empty, c: empty"),
        ("create b; append b 50; exchange a b; commit", "a: empty, b: A100"),
        ("tmpfile b 50; commit", "a: A100, b: empty"),
    ) + after(
        BLOCKS,
        ("append a 50; commit", "a: A4096 B4096"),
        ("punch a 0 4096; commit", "a: _4096 B4096", "a: A4096 B4096"),
        ("punch a 100 8092; commit", "a: A4096 _4096", "a: A4096 B4096"),
        ("zero a 10 20; commit", "a: A4096 B4096"),
    ),
    "Replacing a file without fsync": after(
        SMALL,
        ("create b; append b 50; rename b a", "a: A100"),
        ("create b; append b 50; rename b a; fsync .", "a: _50"),
        ("create b; append b 50; rename b a; wait 100; fsync .", "a: B50"),
        ("create b; append b 50; rename b a; fsync .; wait 100; commit", "a: B50"),
        ("create b; fallocate b 0 8192; write b 0 50; rename b a; wait 100; commit", "a: _8192"),
        ("create b; append b 50; fsync b; append b 50; rename b a; wait 100; commit", "a: B50 _50"),
        ("create b; append b 50; unlink a; rename b a; wait 100; commit", "a: empty"),
        ("empty a; append a 50; close a", "a: A100"),
        ("empty a; append a 50; close a; commit", "a: _50"),
        ("empty a; append a 50; close a; wait 100; commit", "a: B50"),
        ("empty a; close a; create a; append a 50; close a; wait 100; commit", "a: empty"),
        (
            "empty a; close a; append a 50; close a; wait 100; commit", "a: empty", "a: B50",
            "Eddy does not intercept `close`, so Eddy misses a close if the file is reopened immediately, without `O_CREAT`\n"
            "and with the same file descriptor."),
        ("empty b; append b 50; close b; wait 100; commit", "a: A100, b: empty"),
    ),
    "Failed fsync calls": after(
        SMALL,
        ("create b; append a 50; fail a", "a: A100"),
        ("create b; append a 50; fail a; fsync a", "a: A100 _50, b: empty"),
        ("append a 5000; fail a; commit", "a: A100 _5000"),
        ("write a 0 50; fail a; fsync a", "a: A100"),
        ("append a 50; fail a; append a 50; fsync a", "a: A100 B50 C50"),
        ("append a 3996; fail a; append a 50; fsync a", "a: A100 _3996 C50"),
    ) + after(
        SPARSE,
        (
            "write a 0 50; fail a; write a 50 50; fdatasync a", "a: _8192", "a: A50 B50 _8092",
            "If the first write to a preallocated block has failed, Linux 6.18 also loses the next one, although its\n"
            "fdatasync succeeds. Linux 7.3 keeps it, as the model does."),
        ("write a 0 50; fail a; write a 4096 50; fdatasync a", "a: _4096 B50 _4046"),
    ),
}

# Calls and their weights. F is a file, D a directory, O an offset, N a count, P the offset of a page.
DATA = {
    "empty F": 2, "close F": 2, "append F N": 6, "write F O N": 5, "write F O N O_DSYNC": 2, "write F O N O_SYNC": 1,
    "store F O 10": 2, "msync F P 10": 1, "truncate F O": 3, "fallocate F O N": 2, "reserve F O N": 1, "punch F O N": 1,
    "zero F O N": 1, "fsync F": 2, "fdatasync F": 3, "commit": 3, "create c": 2, "wait 100": 1,
}
NAMES = {
    "create F": 4, "append F N": 4, "rename F F": 6, "rename D D": 2, "exchange F F": 2, "exchange D F": 1, "link F F": 3,
    "symlink nowhere s": 1, "rename s t": 1, "unlink F": 3, "mkdir D": 2, "rmdir D": 2, "tmpfile F N": 1, "fsync F": 2,
    "fdatasync F": 2, "fsync D": 1, "commit": 2, "wait 100": 1,
}
PATHS = ["a", "a", "a", "b", "b", "c", "d/a", "d/a", "e/a"]
THEMES = [(DATA, ["a"]), (NAMES, PATHS), (DATA | NAMES, ["a", "a", "b"]), (DATA | NAMES, PATHS)]


def drawn(seed: int) -> Scenario:
    """Up to 16 calls. Some fail, such as those on a file that is not there."""
    draw = random.Random(seed)
    weights, files = draw.choice(THEMES)
    words: dict[str, Sequence[object]] = {
        "F": files, "D": ["d", "d", "e", "d/f"], "O": [0, 0, 50, 100, 4000, 4096, 5000, 8192, 12288],
        "N": [10, 100, 3996, 4096, 5000], "P": [0, 4096, 8192]}
    shapes = draw.choices(list(weights), list(weights.values()), k=draw.randint(3, 16))
    calls = [" ".join(str(draw.choice(words.get(word, [word]))) for word in shape.split()) for shape in shapes]
    before = [draw.choice([SMALL, BLOCKS, SPARSE]), draw.choice(["create b", "create b; append b 5000"]), "mkdir d"]
    return Scenario("; ".join(before), "; ".join(calls))
