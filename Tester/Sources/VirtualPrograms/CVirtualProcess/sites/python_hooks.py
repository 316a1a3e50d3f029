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
NEVER, HOLD = 1 << 62, 63
CHANNEL = -0xEDD
# What the hooks cost, in instructions that they trace.
CREDIT, QUESTION, EVENT = 32768, 128, 8
OWN, PACKAGE, STANDARD, HOOKS = range(4)
# A site is at a call's return or a loop's head, in the function that an instruction calls, or before an instruction.
AFTER, CALLEE, BEFORE = range(3)
# The first instruction of a function, since Python 3.11.
RESUME = (lambda: None).__code__.co_code[0] if sys.hexversion >= 0x30B0000 else None
STANDARD_DIRECTORY = (getattr(sys.modules.get("os"), "__file__", None) or sys.prefix + "/lib/").rpartition("/")[0] + "/"

# The program's code may run after the interpreter has cleared the modules.
get_affinity, read, get_frame = posix.sched_getaffinity, posix.read, sys._getframe
monitoring: "Any" = getattr(sys, "monitoring", None)
has_gil = getattr(sys, "_is_gil_enabled", lambda: True)
threading: "Any" = sys.modules.get("threading")
gc: "Any" = sys.modules.get("gc") or __import__("gc") and sys.modules.pop("gc")
credit = CREDIT
# The owners in whose code the seed has sites.
wanted = {OWN}
visits_left: "dict[tuple[str, int, int], int]" = {}
owners = {"<eddy>": HOOKS}


def ask(number: int) -> "set[int]":
    """Keeps the GIL, so that a site without a delay does not change the order of the threads."""
    return get_affinity(-number)


def owner(code: "CodeType") -> int:
    path = code.co_filename
    if path not in owners:
        is_standard = path.startswith(STANDARD_DIRECTORY) and not path.startswith(STANDARD_DIRECTORY + "test/")
        owners[path] = PACKAGE if "-packages/" in path else STANDARD if is_standard or path.startswith("<frozen") else OWN
    return owners[path]


# Sites. CPython may hand over the GIL when a Python function starts, when any other call returns, and when a loop jumps back.


def visit(code: "CodeType", offset: int, kind: int = AFTER) -> bool:
    """Returns whether the site may delay a thread later."""
    global credit
    if owner(code) not in wanted:
        return False
    key = (code.co_filename, code.co_firstlineno, 2 * offset + kind)
    left = visits_left.get(key, 0)
    if left > 1:
        visits_left[key] = left - 1
        return left < NEVER // 2
    credit -= QUESTION
    # Unlike the hash of a string, this is the same in every run.
    name = f"{code.co_filename.rpartition('/')[2]} {code.co_name} {key[1:]}"
    number = int.from_bytes(name.encode(errors="replace"), "little") % 536_870_909
    answer = ask(FIRST_SITE + 2 * number + (owner(code) != OWN))
    visits_left[key] = left = 1 << min(answer)
    if HOLD in answer:
        read(CHANNEL, 0)
    return left < NEVER


def visit_start(frame: "FrameType") -> None:
    """The start of a function is another site for each line of the user that calls it."""
    caller = frame.f_back
    if owner(frame.f_code) != HOOKS:
        frame = caller if caller is not None and owner(caller.f_code) == OWN else frame
        visit(frame.f_code, frame.f_lasti, CALLEE)


def spend(cost: int = EVENT) -> bool:
    """Returns whether the hooks may go on. They remove themselves when they have cost enough."""
    global credit
    credit -= cost
    if credit <= 0 and ask(CONTINUE):
        credit = CREDIT
    if credit <= 0:
        (stop_monitoring if monitoring else stop_tracing)()
    return credit > 0


def start_sites() -> None:
    if not (find_tool() if monitoring else is_free(sys.getprofile(), "_profile_hook")):
        ask(FAILED)
        return
    if not ask(STARTED):
        wanted.update((PACKAGE, STANDARD))
    (start_monitoring if monitoring else start_tracing)()


# Python 3.12 and later

# The code that has events of its own.
watched: "dict[int, CodeType]" = {}
# A method that is called with `*` or `**` returns through C, but without the event for that.
STAR_CALL = [each for each in (lambda f: f(*f)).__code__.co_code[::2] if each][-2]
METHOD = type(ask.__get__(0))
star_calls: "set[tuple[int, int]]" = set()
# The instructions that touch nothing that other threads can see.
PRIVATE = set((lambda a, b: (c := a, 1, None) if a is b else not c).__code__.co_code[::2])  # noqa: F821


def find_tool() -> int:
    """The ID of the hooks, or a free one that debuggers, coverage tools and profilers do not use, or 0."""
    return next((tool for name in ("eddy", None) for tool in (5, 4, 3) if monitoring.get_tool(tool) == name), 0)


def add_events(code: "CodeType", events: int) -> None:
    known = monitoring.get_local_events(find_tool(), code)
    if not known & events:
        watched[id(code)] = code
        monitoring.set_local_events(find_tool(), code, known | events)


def on_start(code: "CodeType", offset: int) -> None:
    if spend():
        watch(code)
        visit_start(get_frame(1))


def on_call(code: "CodeType", offset: int, callee: "Any", argument: object) -> object:
    """Only this event can turn off the next one."""
    is_site = owner(code) in wanted and visits_left.get((code.co_filename, code.co_firstlineno, 2 * offset), 0) < NEVER // 2
    if not (is_site and spend(1)):
        return monitoring.DISABLE
    if type(callee) is METHOD and type(callee.__func__) is type(on_call) and code.co_code[offset] == STAR_CALL:
        star_calls.add((id(code), offset))
        add_events(callee.__func__.__code__, monitoring.events.PY_RETURN)
    return None


def on_method_return(code: "CodeType", offset: int, result: object) -> None:
    caller = get_frame(1).f_back
    if spend() and caller and (id(caller.f_code), caller.f_lasti) in star_calls:
        visit(caller.f_code, caller.f_lasti)


def on_return(code: "CodeType", offset: int, callee: object, argument: object) -> None:
    if spend():
        visit(code, offset)


def on_jump(code: "CodeType", offset: int, target: int) -> object:
    return None if target <= offset and spend() and visit(code, target) else monitoring.DISABLE


def on_instruction(code: "CodeType", offset: int) -> object:
    """An extension may turn the GIL on."""
    is_site = code.co_code[offset] not in PRIVATE and not has_gil()
    return None if is_site and spend() and visit(code, offset, BEFORE) else monitoring.DISABLE


def watch(code: "CodeType") -> None:
    """Without the GIL, another thread can come between any two instructions."""
    if not has_gil() and owner(code) == OWN:
        add_events(code, monitoring.events.INSTRUCTION)


def start_monitoring() -> None:
    tool, events = find_tool(), monitoring.events
    if monitoring.get_tool(tool) is None:
        monitoring.use_tool_id(tool, "eddy")
    hooks = {events.PY_START: on_start, events.PY_RESUME: on_start, events.CALL: on_call, events.JUMP: on_jump}
    others = {events.C_RETURN: on_return, events.PY_RETURN: on_method_return, events.INSTRUCTION: on_instruction}
    for event, hook in {**hooks, **others}.items():
        monitoring.register_callback(tool, event, hook)
    monitoring.set_events(tool, sum(hooks))
    for innermost in () if has_gil() else sys._current_frames().values():
        for frame in callers(innermost):
            watch(frame.f_code)


def stop_monitoring() -> None:
    monitoring.set_events(find_tool(), 0)
    for code in list(watched.values()):
        monitoring.set_local_events(find_tool(), code, 0)
    ask(REPEAT)


# Python 3.11

CACHE, JUMP_WITHOUT_SWITCH, CALLS = 0, 134, (142, 171)
# Tracing is slow, so a function of a library is traced only so often.
TRACED_CALLS = 16
call_counts: "dict[tuple[str, int], int]" = {}
generator_calls: "dict[tuple[str, int, int], bool]" = {}
last_generator = 0


def makes_generator(code: "CodeType", offset: int) -> bool:
    """Such a call keeps the GIL, and has no event. Only its result shows it, as the newest object of the garbage collector."""
    global last_generator
    key = (code.co_filename, code.co_firstlineno, offset)
    if key not in generator_calls:
        newest = gc.get_objects(0)[-2:] if gc.get_count()[0] < 10_000 else []
        found = [id(each) for each in newest if type(each).__name__ in ("generator", "coroutine", "async_generator")]
        generator_calls[key] = bool(found) and found[-1] != last_generator
        last_generator = found[-1] if found else 0
    return generator_calls[key]


def profile(frame: "FrameType", event: str, argument: object) -> None:
    """It misses loops, and calls of classes and of other objects that are written in C."""
    if event == "call" and spend():
        visit_start(frame)
    elif event == "c_return" and not (frame.f_trace_opcodes and is_ours(sys.gettrace())) and spend():
        visit(frame.f_code, frame.f_lasti)


def trace(frame: "FrameType", event: str, argument: object) -> "Any":
    caller: Any = frame.f_back
    # The interpreter has skipped the caller's cache if it runs the function itself, and then keeps the GIL at its return.
    if caller and caller.f_trace_opcodes and caller.f_code.co_code[caller.f_lasti] == CACHE and is_ours(caller.f_trace):
        caller.f_trace(caller, "inlined", None)
    code = frame.f_code
    if owner(code) not in wanted:
        return None
    key = (code.co_filename, code.co_firstlineno)
    call_counts[key] = count = call_counts.get(key, 0) + 1
    if count > TRACED_CALLS and owner(code) != OWN:
        return None
    instructions, last = code.co_code, -1

    def step(frame: "FrameType", event: str, argument: object) -> None:
        """It stays in place without returning itself, which would leave a reference cycle for each call."""
        nonlocal last
        if event == "opcode" and spend(1):
            previous, last = last, frame.f_lasti
            if last <= previous and instructions[previous] != JUMP_WITHOUT_SWITCH:
                visit(code, last)
            elif previous >= 0 and instructions[previous] in CALLS and not makes_generator(code, previous):
                visit(code, previous)
        elif event != "line":
            last = -1

    frame.f_trace_opcodes = True
    return step


def is_ours(hook: object) -> bool:
    return getattr(getattr(hook, "__code__", None), "co_filename", "") == "<eddy>"


def is_free(hook: object, name_in_threading: str) -> bool:
    return all(each is None or is_ours(each) for each in (hook, getattr(threading, name_in_threading, None)))


def start_tracing() -> None:
    # C code has started this thread. The program may import `threading` later.
    if threading is None:
        ask(REPEAT)
    # A coverage tool or a debugger keeps its trace function.
    if is_free(sys.gettrace(), "_trace_hook"):
        if threading is not None:
            threading.settrace(trace)
        for frame in callers(get_frame()):
            frame.f_trace = trace(frame, "call", None)
        sys.settrace(trace)
    if threading is not None:
        threading.setprofile(profile)
    sys.setprofile(profile)


def stop_tracing() -> None:
    if is_ours(sys.getprofile()):
        sys.setprofile(None)
    if is_ours(sys.gettrace()):
        sys.settrace(None)


# Names


def callers(frame: "FrameType | None") -> "list[FrameType]":
    """From the inside out, without those of this file and of the statement that runs it."""
    frames = []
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
    frames = callers(get_frame())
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
