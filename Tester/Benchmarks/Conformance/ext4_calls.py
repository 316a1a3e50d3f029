#!/usr/bin/python3 -IS
"""The calls of a scenario, and what a directory holds afterwards. As a program it is the node that makes them under Eddy."""
import ctypes
import errno
import itertools
import json
import mmap
import os
import sys
import time
from collections.abc import Callable

AT_FDCWD, AT_SYMLINK_FOLLOW, RENAME_EXCHANGE = -100, 0x400, 2
FALLOC_FL_KEEP_SIZE, FALLOC_FL_PUNCH_HOLE, FALLOC_FL_ZERO_RANGE = 1, 2, 16
# Seconds: Linux's default of vm.dirty_expire_centisecs, and what the writeback and the commit after it may take longer.
EXPIRY, AFTER_EXPIRY = 30, 12
# Seconds of virtual time for the calls of a scenario, without its waits.
CALLS_TIME = 0.1
libc = ctypes.CDLL(None, use_errno=True)

# The contents of each file, symbolic link and directory, by its path.
Tree = dict[str, str]


def checked(name: str, *arguments: object) -> None:
    """Calls a function of the C library that Python does not offer."""
    if getattr(libc, name)(*arguments) != 0:
        raise OSError(ctypes.get_errno(), f"{name}: {os.strerror(ctypes.get_errno())}")


def split(script: str) -> list[str]:
    return [call.strip() for call in script.split(";") if call.strip()]


def waits(script: str) -> float:
    """The seconds for which the calls wait, with Linux's defaults."""
    calls = [call.split() for call in split(script)]
    return sum(int(call[1]) for call in calls if call[0] == "wait") / 1000 + calls.count(["expire"]) * (EXPIRY + AFTER_EXPIRY)


def runs(data: bytes) -> str:
    """`A100 _50` is 100 times the letter A, then 50 zeros."""
    return " ".join(f"{chr(byte) if byte else '_'}{len(list(run))}" for byte, run in itertools.groupby(data)) or "empty"


def tree(directory: str) -> Tree:
    found: Tree = {}
    for entry in sorted(os.scandir(directory), key=lambda entry: entry.name):
        if entry.is_symlink():
            found[entry.name] = f"to {os.readlink(entry)}"
        elif entry.is_dir():
            found[entry.name] = "directory"
            found.update({f"{entry.name}/{path}": contents for path, contents in tree(entry.path).items()})
        else:
            with open(entry, "rb") as file:
                found[entry.name] = runs(file.read())
    return found


class Calls:
    """The methods from `create` on are the calls of scenarios. Each write has the next letter. Files stay open until `close`."""

    def __init__(self, directory: str, expiry: float = EXPIRY, refuse: Callable[[bytes], None] = lambda data: None) -> None:
        """`refuse` makes the device fail each write that has these bytes, or none if they are empty."""
        self._directory, self._expiry, self._refuse = directory, expiry, refuse
        self._written = b""
        self._letters = itertools.cycle("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz")
        self._files: list[int] = []
        self._maps: list[tuple[int, mmap.mmap]] = []

    def __call__(self, script: str) -> list[str]:
        """Makes the calls, which semicolons separate. Returns those that failed, with their errors."""
        failed = []
        for call in split(script):
            name, *words = call.split()
            try:
                getattr(self, name)(*(int(word) if word.isdigit() else word for word in words))
            except OSError as error:
                failed.append(f"{call}: {errno.errorcode[error.errno or 0]}")
        return failed

    def prepare(self, script: str) -> None:
        """Makes what is durable before a scenario begins. The wait lets the next change have a new timestamp."""
        self(f"{script}; close; syncfs; close; wait 20")

    def _path(self, name: str) -> bytes:
        return f"{self._directory}/{name}".encode()

    def _open(self, name: str, flags: int = os.O_RDWR) -> int:
        self._files.append(os.open(self._path(name), flags, 0o644))
        return self._files[-1]

    def _data(self, count: int) -> bytes:
        self._written = next(self._letters).encode() * count
        return self._written

    def _map(self, name: str, end: int) -> mmap.mmap:
        """One shared map of the whole file, for as long as its size stays."""
        file = self._open(name)
        status = os.fstat(file)
        if end > status.st_size:
            raise OSError(errno.ENXIO, "beyond the end")
        for inode, mapped in self._maps:
            if inode == status.st_ino and len(mapped) == status.st_size:
                return mapped
        self._maps.append((status.st_ino, mmap.mmap(file, 0)))
        return self._maps[-1][1]

    def _allocate(self, name: str, mode: int, offset: int, count: int) -> None:
        checked("fallocate", self._open(name), mode, ctypes.c_long(offset), ctypes.c_long(count))

    def create(self, name: str) -> None:
        self._open(name, os.O_RDWR | os.O_CREAT)

    def empty(self, name: str) -> None:
        self._open(name, os.O_RDWR | os.O_CREAT | os.O_TRUNC)

    def close(self, name: str = "") -> None:
        """Closes the descriptors and maps of a file, or of all files."""
        inode = os.stat(self._path(name)).st_ino
        for entry in [entry for entry in self._maps if not name or entry[0] == inode]:
            self._maps.remove(entry)
            entry[1].close()
        for file in [file for file in self._files if not name or os.fstat(file).st_ino == inode]:
            self._files.remove(file)
            os.close(file)

    def append(self, name: str, count: int) -> None:
        os.write(self._open(name, os.O_WRONLY | os.O_APPEND), self._data(count))

    def write(self, name: str, offset: int, count: int, flag: str = "O_RDWR") -> None:
        os.pwrite(self._open(name, os.O_RDWR | getattr(os, flag)), self._data(count), offset)

    def direct(self, name: str, offset: int, count: int) -> None:
        """A write with O_DIRECT, which needs aligned memory."""
        with mmap.mmap(-1, count) as aligned:
            aligned.write(self._data(count))
            os.pwrite(self._open(name, os.O_RDWR | os.O_DIRECT), aligned, offset)

    def store(self, name: str, offset: int, count: int) -> None:
        self._map(name, offset + count)[offset:offset + count] = self._data(count)

    def msync(self, name: str, offset: int, count: int) -> None:
        self._map(name, offset + count).flush(offset, count)

    def truncate(self, name: str, size: int) -> None:
        os.ftruncate(self._open(name), size)

    def fallocate(self, name: str, offset: int, count: int) -> None:
        self._allocate(name, 0, offset, count)

    def reserve(self, name: str, offset: int, count: int) -> None:
        self._allocate(name, FALLOC_FL_KEEP_SIZE, offset, count)

    def punch(self, name: str, offset: int, count: int) -> None:
        self._allocate(name, FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE, offset, count)

    def zero(self, name: str, offset: int, count: int) -> None:
        self._allocate(name, FALLOC_FL_ZERO_RANGE, offset, count)

    def fsync(self, name: str) -> None:
        os.fsync(self._open(name, os.O_RDONLY))

    def fdatasync(self, name: str) -> None:
        os.fdatasync(self._open(name, os.O_RDONLY))

    def fail(self, name: str) -> None:
        """An fsync during which the device refuses the last write. Under Eddy it must be the scenario's first sync."""
        self._refuse(self._written[:20])
        try:
            self.fsync(name)
        finally:
            self._refuse(b"")

    def syncfs(self) -> None:
        checked("syncfs", self._open(".", os.O_RDONLY))

    def commit(self) -> None:
        """Commits the journal, and leaves no trace."""
        self.mkdir("commit")
        self.rmdir("commit")
        self.fsync(".")

    def rename(self, old: str, new: str) -> None:
        os.rename(self._path(old), self._path(new))

    def exchange(self, one: str, other: str) -> None:
        checked("renameat2", AT_FDCWD, self._path(one), AT_FDCWD, self._path(other), RENAME_EXCHANGE)

    def link(self, old: str, new: str) -> None:
        os.link(self._path(old), self._path(new))

    def symlink(self, target: str, name: str) -> None:
        os.symlink(target, self._path(name))

    def tmpfile(self, name: str, count: int, sync: str = "") -> None:
        """Writes a file without a name, syncs it with the call `sync`, and links it."""
        file = self._open(".", os.O_RDWR | os.O_TMPFILE)
        os.write(file, self._data(count))
        if sync:
            getattr(os, sync)(file)
        checked("linkat", AT_FDCWD, b"/proc/self/fd/%d" % file, AT_FDCWD, self._path(name), AT_SYMLINK_FOLLOW)

    def unlink(self, name: str) -> None:
        os.unlink(self._path(name))

    def mkdir(self, name: str) -> None:
        os.mkdir(self._path(name))

    def rmdir(self, name: str) -> None:
        os.rmdir(self._path(name))

    def wait(self, milliseconds: int) -> None:
        time.sleep(milliseconds / 1000)

    def expire(self) -> None:
        """Waits until Linux has written what is dirty now."""
        time.sleep(self._expiry + AFTER_EXPIRY)


def node(directory: str, scenarios: str, loss: float) -> None:
    """Node nN makes the calls of scenario N, so that they end just before the time `loss`. Afterwards it logs its files."""
    init = json.loads(input())
    reply = {"type": "init_ok", "in_reply_to": init["body"]["msg_id"]}
    print(json.dumps({"src": init["dest"], "dest": init["src"], "body": reply}), flush=True)
    if time.time() > loss:
        print("left", json.dumps(tree(directory)), file=sys.stderr, flush=True)
    else:
        with open(scenarios) as file:
            before, script = json.load(file)[int(init["dest"][1:])]
        calls = Calls(directory)
        calls.wait(100)
        calls.prepare(before)
        time.sleep(loss - CALLS_TIME - waits(script) - time.time())
        print("failed", json.dumps(calls(script)), file=sys.stderr, flush=True)
    sys.stdin.read()
    os._exit(0)


if __name__ == "__main__":
    node(sys.argv[1], sys.argv[2], float(sys.argv[3]))
