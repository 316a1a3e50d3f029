"""A real ext4 on a device that can lose its power.

The device is a loop device on a FUSE file, which this process serves from memory. It sees every write and every flush, so
it knows what a disk with a volatile cache must keep: the writes that a flush has followed. The file system is mounted by a
child process in a mount namespace of its own, and nothing of it outlives that process.
"""
import errno
import fcntl
import os
import pickle
import struct
import subprocess
import tempfile
import time
import traceback
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import TypeVar

from ext4_calls import checked

BLOCK = 4096
SIZE = 128 << 20
ZEROS = bytes(BLOCK)
Blocks = dict[int, bytes]
Result = TypeVar("Result")

CLONE_NEWNS, MS_REC, MS_PRIVATE = 0x20000, 0x4000, 0x40000
LOOP_CONFIGURE, LOOP_CTL_GET_FREE, LO_FLAGS_AUTOCLEAR = 0x4C0A, 0x4C82, 4
FUSE_GETATTR, FUSE_OPEN, FUSE_READ, FUSE_WRITE, FUSE_RELEASE, FUSE_FSYNC, FUSE_SETXATTR, FUSE_INIT = 3, 14, 15, 16, 18, 20, 21, 26
FUSE_WITHOUT_REPLY = {2, 36, 42}
FOPEN_DIRECT_IO, FUSE_BIG_WRITES = 1, 32


class Unavailable(Exception):
    """The machine does not allow the measurement."""


def formatted() -> Blocks:
    """An empty file system with the defaults of a large disk. Nothing is left to be initialized in the background."""
    with tempfile.NamedTemporaryFile() as image:
        image.truncate(SIZE)
        options = ["-q", "-T", "default", "-b", str(BLOCK), "-E", "lazy_itable_init=0,lazy_journal_init=0"]
        subprocess.run(["mkfs.ext4", *options, image.name], check=True)
        return {number: data for number in range(SIZE // BLOCK) if (data := image.read(BLOCK)) != ZEROS}


class Device:
    """The contents of the disk. Orders arrive as extended attributes of the file, so they are in order with the writes."""

    def __init__(self, blocks: Blocks) -> None:
        self.flushed = dict(blocks)
        self.cached: Blocks = {}
        self.at_loss: Blocks = {}
        self.refused = b""
        self.latency = 0.0

    def block(self, number: int) -> bytes:
        return self.cached.get(number) or self.flushed.get(number, ZEROS)

    def read(self, offset: int, count: int) -> bytes:
        blocks = range(offset // BLOCK, (offset + count - 1) // BLOCK + 1)
        return b"".join(map(self.block, blocks))[offset % BLOCK:][:count]

    def write(self, offset: int, data: bytes) -> None:
        if self.refused and self.refused in data:
            raise OSError(errno.EIO, "refused")
        time.sleep(self.latency)
        start = offset - offset % BLOCK
        data = self.read(start, offset - start) + data + self.read(offset + len(data), -(offset + len(data)) % BLOCK)
        for at in range(0, len(data), BLOCK):
            self.cached[(start + at) // BLOCK] = data[at:at + BLOCK]

    def flush(self) -> None:
        self.flushed.update(self.cached)
        self.cached = {}

    def obey(self, order: bytes, value: bytes) -> None:
        match order:
            case b"user.lose": self.at_loss, self.latency = dict(self.flushed), 0
            case b"user.restart": self.flushed, self.cached, self.refused = self.at_loss, {}, b""
            case b"user.refuse": self.refused = value
            case b"user.latency": self.latency = float(value)

    def answer(self, operation: int, body: bytes) -> bytes:
        if operation == FUSE_INIT:
            return struct.pack("<4I2HI40x", 7, 31, 0, FUSE_BIG_WRITES, 0, 0, 1 << 17)
        if operation == FUSE_GETATTR:
            return struct.pack("<Q8x3Q36x2I20x", 1 << 30, 1, SIZE, SIZE // 512, 0o100600, 1)
        if operation == FUSE_OPEN:
            return struct.pack("<QI4x", 0, FOPEN_DIRECT_IO)
        if operation == FUSE_READ:
            return self.read(*struct.unpack_from("<8xQI", body))
        if operation == FUSE_WRITE:
            self.write(struct.unpack_from("<8xQ", body)[0], body[40:])
            return struct.pack("<I4x", len(body) - 40)
        if operation == FUSE_FSYNC:
            self.flush()
        elif operation == FUSE_SETXATTR:
            self.obey(*body[8:].split(b"\0", 1))
        elif operation != FUSE_RELEASE:
            raise OSError(errno.ENOSYS, "not needed")
        return b""

    def serve(self, fuse: int) -> None:
        """Answers the kernel until the file is unmounted."""
        while True:
            try:
                request = os.read(fuse, 1 << 18)
            except OSError:
                return
            operation, unique = struct.unpack_from("<4xIQ", request)
            if operation in FUSE_WITHOUT_REPLY:
                continue
            try:
                error, reply = 0, self.answer(operation, request[40:])
            except OSError as failure:
                error, reply = -(failure.errno or errno.EIO), b""
            try:
                os.write(fuse, struct.pack("<IiQ", 16 + len(reply), error, unique) + reply)
            except FileNotFoundError:
                pass  # The request was withdrawn.


class Machine:
    """What the child process sees: a directory on ext4, and the switches of its device."""

    def __init__(self, folder: str) -> None:
        self.image, self.directory = f"{folder}/image", f"{folder}/mounted"

    def order(self, name: str, value: bytes = b"") -> None:
        os.setxattr(self.image, f"user.{name}", value)

    def attach(self) -> tuple[str, int]:
        """A free loop device for the image, and a descriptor. It detaches itself when it is closed and unmounted."""
        with open("/dev/loop-control") as control, open(self.image, "r+b", buffering=0) as image:
            while True:
                path = f"/dev/loop{fcntl.ioctl(control, LOOP_CTL_GET_FREE)}"
                loop = os.open(path, os.O_RDWR)
                try:
                    fcntl.ioctl(loop, LOOP_CONFIGURE, struct.pack("<II52xI240x", image.fileno(), BLOCK, LO_FLAGS_AUTOCLEAR))
                    return path, loop
                except OSError as error:
                    os.close(loop)
                    if error.errno != errno.EBUSY:
                        raise

    @contextmanager
    def mounted(self, options: str = "") -> Iterator[str]:
        """Mounts the file system, which replays its journal."""
        path, loop = self.attach()
        try:
            checked("mount", path.encode(), self.directory.encode(), b"ext4", 0, options.encode())
            yield self.directory
            checked("umount", self.directory.encode())
        finally:
            os.close(loop)


def with_machine(device: Device, work: Callable[[Machine], Result]) -> Result:
    """Runs `work` in a child process. The server stays outside of the child's namespace, so it never waits for itself."""
    with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryFile() as results:
        machine = Machine(folder)
        os.mkdir(machine.directory)
        open(machine.image, "w").close()
        fuse = os.open("/dev/fuse", os.O_RDWR)
        awaited, ready = os.pipe()
        if (child := os.fork()) == 0:
            try:
                checked("unshare", CLONE_NEWNS)
                checked("mount", None, b"/", None, MS_REC | MS_PRIVATE, None)
                checked("mount", b"disk", machine.image.encode(), b"fuse", 0, b"fd=%d,rootmode=100000,user_id=0,group_id=0" % fuse)
                os.close(fuse)
                os.close(ready)
                results.write(pickle.dumps(work(machine)))
            except BaseException as error:
                results.write(pickle.dumps(Unavailable(error) if isinstance(error, OSError) else RuntimeError(traceback.format_exc())))
            finally:
                results.flush()
                os._exit(0)
        os.close(ready)
        os.read(awaited, 1)
        os.close(awaited)
        try:
            device.serve(fuse)
        finally:
            os.close(fuse)
            os.waitpid(child, 0)
        results.seek(0)
        result: Result = pickle.load(results)
    if isinstance(result, Exception):
        raise result
    return result
