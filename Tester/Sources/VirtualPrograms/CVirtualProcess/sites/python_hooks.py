"""Runs inside a traced CPython. It talks to `PythonSites` by system calls with invalid arguments.

It imports only built-in modules, so the program sees no change of its files, its environment or `sys.modules`.
"""

import posix
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType, FrameType
    from typing import Any

STARTED, CONTINUE, FAILED, REPEAT, FIRST_SITE = range(1, 6)
# The answer to a question is a set of CPUs. Its lowest one is the logarithm of the number of visits until the next question.
HOLD = 63
CHANNEL = -0xEDD
EVENTS_PER_CREDIT, EVENTS_PER_QUESTION = 4096, 16
OWN, PACKAGE, STANDARD = range(3)
# The first instruction of a function, since Python 3.11.
RESUME = (lambda: None).__code__.co_code[0] if sys.hexversion >= 0x30B0000 else None
STANDARD_DIRECTORY = (getattr(sys.modules.get("os"), "__file__", None) or sys.prefix + "/lib/").rpartition("/")[0] + "/"

threading: "Any" = sys.modules.get("threading")
events_left = EVENTS_PER_CREDIT
visits_left: "dict[tuple[str, int, int], int]" = {}
owners: "dict[str, int]" = {}


def ask(number: int) -> "set[int]":
    """Keeps the GIL, so that a site without a delay does not change the order of the threads."""
    return posix.sched_getaffinity(-number)


def owner(code: "CodeType") -> int:
    path = code.co_filename
    if path not in owners:
        is_standard = path.startswith(STANDARD_DIRECTORY) and not path.startswith(STANDARD_DIRECTORY + "test/")
        owners[path] = PACKAGE if "-packages/" in path else STANDARD if is_standard or path.startswith("<frozen") else OWN
    return owners[path]


# Sites


def visit(frame: "FrameType", is_call: bool = False) -> None:
    global events_left
    code = frame.f_code
    if code.co_filename == "<eddy>":
        return
    # The start of a function is another site for each line of the user that calls it.
    if is_call and frame.f_back is not None and owner(frame.f_back.f_code) == OWN:
        frame = frame.f_back
        code = frame.f_code
    key = (code.co_filename, code.co_firstlineno, 2 * frame.f_lasti + is_call)
    visits_left[key] = left = visits_left.get(key, 0) - 1
    if left > 0 or code.co_filename == "<eddy>":
        return
    events_left -= EVENTS_PER_QUESTION
    # Unlike the hash of a string, this is the same in every run.
    name = f"{code.co_filename.rpartition('/')[2]} {code.co_name} {key[1:]}"
    number = int.from_bytes(name.encode(errors="replace"), "little") % 536_870_909
    answer = ask(FIRST_SITE + 2 * number + (owner(code) != OWN))
    visits_left[key] = 1 << min(answer)
    if HOLD in answer:
        posix.read(CHANNEL, 0)


def has_credit() -> bool:
    """Counts an event, and removes this thread's hooks when they have cost enough."""
    global events_left
    events_left -= 1
    if events_left <= 0 and ask(CONTINUE):
        events_left = EVENTS_PER_CREDIT
    if events_left <= 0:
        if is_ours(sys.getprofile()):
            sys.setprofile(None)
        if is_ours(sys.gettrace()):
            sys.settrace(None)
    return events_left > 0


def profile(frame: "FrameType", event: str, argument: object) -> None:
    """CPython may hand over the GIL when a Python function starts, and when a C function returns."""
    if (event == "call" or event == "c_return") and has_credit():
        visit(frame, event == "call")


def trace(frame: "FrameType", event: str, argument: object) -> "Any":
    """It may also do that when a loop jumps back."""
    if owner(frame.f_code) != OWN or frame.f_code.co_filename == "<eddy>":
        return None
    last = frame.f_lasti

    def line(frame: "FrameType", event: str, argument: object) -> None:
        """It stays in place without returning itself, which would leave a reference cycle for each call."""
        nonlocal last
        if event == "line" and has_credit():
            is_backward, last = frame.f_lasti <= last, frame.f_lasti
            if is_backward:
                visit(frame)

    return line


def is_ours(hook: object) -> bool:
    return getattr(getattr(hook, "__code__", None), "co_filename", "") == "<eddy>"


def is_free(hook: object, name_in_threading: str) -> bool:
    return all(each is None or is_ours(each) for each in (hook, getattr(threading, name_in_threading, None)))


def start_sites() -> None:
    if not is_free(sys.getprofile(), "_profile_hook"):
        ask(FAILED)
        return
    ask(STARTED)
    # C code has started this thread. The program may import `threading` later.
    if threading is None:
        ask(REPEAT)
    # A coverage tool or a debugger keeps its trace function. Loops then have no sites.
    if is_free(sys.gettrace(), "_trace_hook"):
        if threading is not None:
            threading.settrace(trace)
        for frame in callers():
            frame.f_trace = trace(frame, "call", None)
        sys.settrace(trace)
    if threading is not None:
        threading.setprofile(profile)
    sys.setprofile(profile)


# Names


def callers() -> "list[FrameType]":
    """From the inside out, without those of this file and of the statement that runs it."""
    frames = []
    frame: FrameType | None = sys._getframe()
    while frame is not None:
        if frame.f_code.co_filename != "<eddy>" and "<eddy>" not in frame.f_code.co_consts:
            frames.append(frame)
        frame = frame.f_back
    return frames


def sleeping_task(frames: "list[FrameType]") -> "list[FrameType]":
    """If asyncio waits for a timer, the frames of the task that this timer wakes."""
    loops = [frame.f_locals["self"] for frame in frames[:2] if frame.f_code.co_name == "_run_once"]
    found: list[FrameType] = []
    for timer in loops[0]._scheduled[:1] if loops else []:
        for task in sys.modules["asyncio"].all_tasks(loops[0]):
            awaited = task.get_coro() if any(task._fut_waiter is each for each in timer._args or ()) else None
            while getattr(awaited, "cr_frame", None) is not None:
                found.insert(0, awaited.cr_frame)  # type: ignore[union-attr]
                awaited = awaited.cr_await  # type: ignore[union-attr]
    return found


def line_of(frame: "FrameType") -> str:
    names = frame.f_code.co_filename.split("/")
    file = "/".join(names[-2:]) if names[-1] == "__init__.py" else names[-1]
    return f"{frame.f_code.co_name} ({file}:{frame.f_lineno})"


def describe_stack() -> None:
    """Writes the names of this thread and of one that it is starting, its innermost line, and the user's lines behind that.

    After an empty field follow the innermost line and the path of each file outside the standard library.
    """
    frames = callers()
    current = threading and threading._active.get(threading.get_ident())
    started = frames[0].f_locals.get("self") if frames and frames[0].f_code.co_name == "start" else None
    frames = sleeping_task(frames) or frames
    # The caller's line says more than the head of a function.
    if len(frames) > 1 and frames[0].f_code.co_code[frames[0].f_lasti] == RESUME and owner(frames[1].f_code) == OWN:
        del frames[0]
    chosen = ([frame for frame in frames if owner(frame.f_code) != STANDARD] or frames)[:1]
    # A race is often in the function that calls the delayed one.
    if chosen and owner(chosen[0].f_code) == OWN:
        behind = frames[frames.index(chosen[0]) + 1 :][:1]
        chosen += [frame for frame in behind if frame.f_code.co_filename == chosen[0].f_code.co_filename]
    chosen += [
        frame for frame in frames if owner(frame.f_code) == OWN and frame.f_code.co_filename != chosen[0].f_code.co_filename
    ][:1]
    fields = [getattr(current, "name", ""), getattr(started, "name", "")]
    fields += [*map(line_of, chosen), ""]
    files = {frame.f_code.co_filename: frame for frame in reversed(frames) if owner(frame.f_code) != STANDARD}
    for frame in [frame for frame in frames if frame in files.values()][:32]:
        fields += [line_of(frame), frame.f_code.co_filename]
    posix.write(CHANNEL, "\0".join(map(str, fields)).encode(errors="replace"))
