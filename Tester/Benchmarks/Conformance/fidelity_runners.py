"""The test runners of fidelity.py: how each starts a group of tests, and how it prints their outcomes."""

import re
import shlex
from abc import ABC, abstractmethod
from collections.abc import Iterator, Sequence

PYTHON = "/usr/bin/python3"
PASSED, FAILED, SKIPPED, UNFINISHED = "passed", "failed", "skipped", "hung or crashed"
# The test has ended, but the runner was stopped before it printed the outcome.
UNREPORTED = "unreported"

# The outcome of each test, in the order in which the runner last mentioned them.
Outcomes = dict[str, str]


def alternatives(patterns: Sequence[str]) -> str:
    """Returns a regular expression for names with the wildcard `*`."""
    return "|".join(re.escape(pattern).replace(r"\*", ".*") for pattern in patterns)


def sections(header: str, output: str) -> Iterator[tuple[str, str]]:
    """Returns the group that each match of `header` captures, and the text up to the next match."""
    parts = re.split(header, output, flags=re.MULTILINE)
    return zip(parts[1::2], parts[2::2], strict=True)


class Runner(ABC):
    can_skip = True

    @abstractmethod
    def command(self, group: str, skip: Sequence[str]) -> str:
        """Returns a shell command that runs the group, except for the tests in `skip`."""

    @abstractmethod
    def events(self, output: str) -> Iterator[tuple[str, str]]:
        """Returns tests and their outcomes. A later outcome replaces an earlier one."""

    def outcomes(self, output: str) -> Outcomes:
        outcomes: Outcomes = {}
        for test, outcome in self.events(output):
            outcomes.pop(test, None)
            outcomes[test] = outcome
        return outcomes


class Regrtest(Runner):
    """CPython's runner. Without `-u`, it skips the tests that ask for the network or for large files."""

    def command(self, group: str, skip: Sequence[str]) -> str:
        return shlex.join([PYTHON, "-u", "-m", "test", "-v", *(f"--ignore={test}" for test in skip), group])

    def events(self, output: str) -> Iterator[tuple[str, str]]:
        for test, text in sections(r"^test\w* \(([\w.]+)\)", output):
            words = re.findall(r"(?:^|\.\.\. )(ok$|expected failure$|skipped |FAIL$|ERROR$)", text, re.MULTILINE)
            if {"FAIL", "ERROR"} & set(words):
                yield test, FAILED
            else:
                yield test, UNFINISHED if not words else SKIPPED if words[0] == "skipped " else PASSED


class Pytest(Runner):
    def command(self, group: str, skip: Sequence[str]) -> str:
        flags = ["-c", "/dev/null", "--rootdir=.", "-v", "--tb=short", "--assert=plain", "-p", "no:cacheprovider"]
        pytest = [PYTHON, "-u", "-m", "pytest", *flags]
        if not skip:
            return shlex.join([*pytest, *group.split()])
        # `--deselect` would also skip the tests whose names begin with one of these.
        others = ["grep", "-vxF", *(f"-e{test}" for test in skip)]
        options = [word for word in group.split() if word.startswith("-")]
        names = f"{shlex.join([*pytest, '-qq', '--collect-only', *group.split()])} | grep '^[^ ]*::' | {shlex.join(others)}"
        return f"{names} | xargs -rd '\\n' {shlex.join([*pytest, *options])}"

    def events(self, output: str) -> Iterator[tuple[str, str]]:
        words = {"PASSED": PASSED, "XPASS": PASSED, "FAILED": FAILED, "ERROR": FAILED, "XFAIL": FAILED, "SKIPPED": SKIPPED}
        for test, text in sections(r"^(\S+\.py::[\w:]+(?:\[.*?\](?= ))?) ", output.split("= warnings summary =")[0]):
            word = re.search("|".join(words), text)
            yield test, words[word[0]] if word else UNFINISHED


class GoTest(Runner):
    """A group is a directory with the program `tests`, from `go test -c`. Subtests count as part of their test."""

    def command(self, group: str, skip: Sequence[str]) -> str:
        names = f"./tests -test.list '^Test' | grep -vxE {shlex.quote(alternatives(skip))} | paste -sd '|'"
        return f'cd {group} && ./tests -test.v -test.short -test.parallel 1 -test.timeout 2m -test.run "^($({names}))$"'

    def events(self, output: str) -> Iterator[tuple[str, str]]:
        words = {"PASS": PASSED, "FAIL": FAILED, "SKIP": SKIPPED}
        for word, test in re.findall(r"^(?:===|---) (RUN|CONT|PASS|FAIL|SKIP):? +(\w+)(?: \(|$)", output, re.MULTILINE):
            yield test, words.get(word, UNFINISHED)


class Tcltest(Runner):
    def command(self, group: str, skip: Sequence[str]) -> str:
        flags = ["-verbose", "body error pass skip start", "-skip", " ".join(skip)]
        return f"{shlex.join(['tclsh8.6', f'tests/{group}.test', *flags])} | tee {group}.log && ! grep -q FAILED {group}.log"

    def events(self, output: str) -> Iterator[tuple[str, str]]:
        words = {"PASSED": PASSED, "FAILED": FAILED, "SKIPPED": SKIPPED, "start": UNFINISHED}
        for test, word in re.findall(r"^(?:\+{4}|={4}|-{4}) (\S+) (PASSED|FAILED|SKIPPED|start)\b", output, re.MULTILINE):
            yield test, words[word]


class RubyTest(Runner):
    """The runner of Ruby's own tests."""

    def command(self, group: str, skip: Sequence[str]) -> str:
        flags = ["-v", "--show-skip", "--seed=1", *([f"--name=!/^({alternatives(skip)})$/"] if skip else [])]
        return shlex.join(["ruby", "--disable-gems", "test/runner.rb", *flags, *group.split()])

    def events(self, output: str) -> Iterator[tuple[str, str]]:
        # Failures are printed at the end.
        ended = PASSED if "\nFinished tests in" in output else UNREPORTED
        for test, text in sections(r"^\[[ \d/]+\] ([\w:]+#test\S*)", output):
            yield test, ended if re.search(r"= [\d.]+ s", text) else UNFINISHED
        for word, test in re.findall(r"\d\) (Failure|Error|Skipped):\n([\w:]+#test[^\s:]*)", output):
            yield test, SKIPPED if word == "Skipped" else FAILED


class Tap(Runner):
    """A group is a Perl script, and each of its numbered checks is a test."""

    can_skip = False

    def command(self, group: str, skip: Sequence[str]) -> str:
        directory, _, script = group.rpartition("t/")
        return f"cd ./{directory} && perl -I. t/{script}"

    def events(self, output: str) -> Iterator[tuple[str, str]]:
        for failed, number, rest in re.findall(r"^(not )?ok (\d+)(.*)", output, re.MULTILINE):
            yield number, FAILED if failed else SKIPPED if "# skip" in rest.lower() else PASSED


class Libuv(Runner):
    """A group is a regular expression for the beginning of a test's name."""

    def command(self, group: str, skip: Sequence[str]) -> str:
        names = f"./tests --list | cut -d ' ' -f 1 | grep -E '^({group})' | grep -vxE {shlex.quote(alternatives(skip))}"
        return f'code=0; for test in $({names}); do echo "start $test"; ./tests $test || code=1; done; exit $code'

    def events(self, output: str) -> Iterator[tuple[str, str]]:
        for test, text in sections(r"^start (\w+)$", output):
            line = re.search(r"^(not )?ok \d+ - .*", text, re.MULTILINE)
            yield test, UNFINISHED if not line else FAILED if line[1] else SKIPPED if "# SKIP" in line[0] else PASSED
