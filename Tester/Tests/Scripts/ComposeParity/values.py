"""Generates the values of a service's keys, and the text of env files."""

from random import Random
from typing import Any

from yaml_writer import Alias, Prefixed

Fields = dict[str, Any]

# The shell, `.env`, env files and `environment` share a few names, so that their precedence matters.
VARIABLES = ["A", "B", "C", "D"]

INTERPOLATIONS = [
    "$@", "${@}", "${@:-default}", "${@-default}", "${@:+other}", "${@+other}", "${@:-${%:-inner}}", "${@:-$%}",
    "x${@}y$%", "$$@", "$${@}", "$$$@", "${@:-two words}", "${@:-}", "${HOME:?missing}", "${HOME?missing}",
    "${@:-a}-${%:-b}", "${@:-a:-b}", "${COMPOSE_PROJECT_NAME}",
]  # fmt: skip

COMMAND_WORDS = [
    "word", "--flag=1", "'single quoted'", '"double quoted"', "a\\ b", '"a \\" b"', "'a \\ b'", "a\\\\b", "a\\qb",
    '"a\\qb"', "a\\nb", '"a\\tb"', "'a\\nb'", "a\\rb", '""', "''", "a'b c'\"d e\"", "\"it's\"", "'a;b|c'", '"a && b"',
    "a\\;b", "$$(date +%s)", '"$$(id -u)"', "$$(a;b)", "`id -u`", '"`id -u`"', '`a "b c"`', "$$HOME", "#hash", "*.txt",
    "a\tb", "\\\n  next", "a\\\nb", "\nline", "é", "${A:-default}", '"${B}"', "$C",
]  # fmt: skip

OPERATORS = ["; next", "a;b", "&& next", "&", "| cat", "a|b", "< in", "> out", "2>&1", "a2>out", "2a>out", "12>out"]

ENV_FILE_VALUES = [
    "~", "~", "~", "", "~ two words", "~ # comment", "~#hash", "  ~  ", "~=x", '~"q"', "~\\n", "'~ $@ \\n'", "'~\\'s'",
    '"~ # text"', '"~" # comment', "'~'#comment", '"~\\n\\t\\\\\\""', '"~\\$@"', '"~\\q"', '"~\nline"', "'~\nline'",
    "~-$@", "~-${@}", '"~ ${@}"', "~-${@:-default}", '"${@-~}"', "${@:+~}", "~$$@", "${HOME}/~", '"~" EXTRA=1', '""',
]  # fmt: skip


class Values:
    """Random values. `origin` is a word that identifies the file, so that a mismatch shows where a value came from."""

    def __init__(self, random: Random, origin: str) -> None:
        self.random = random
        self.origin = origin

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def pick(self, *choices: Any) -> Any:
        return self.random.choice(choices)

    def some(self, choices: list[Any], most: int = 2) -> list[Any]:
        return self.random.sample(choices, self.random.randint(1, min(most, len(choices))))

    def with_variables(self, template: str) -> str:
        return template.replace("@", self.pick(*VARIABLES)).replace("%", self.pick(*VARIABLES))

    def word(self) -> str:
        """Returns a word that is not empty after interpolation."""
        word = f"{self.origin}{self.random.randrange(10)}"
        return f"${{UNSET:-{word}}}" if self.chance(0.15) else word

    def text(self) -> str:
        return self.with_variables(self.pick(*INTERPOLATIONS)) if self.chance(0.5) else self.word()

    def env_file(self, extra_lines: list[str] | None = None) -> str:
        lines = list(extra_lines or [])
        for name in self.random.choices([*VARIABLES, "E"], k=self.random.randint(1, 4)):
            if self.chance(0.15):
                lines.append(self.pick("", "# comment", "  # A=comment"))
            value = self.with_variables(self.pick(*ENV_FILE_VALUES)).replace("~", self.origin)
            assignment = "" if self.chance(0.08) else self.pick(*["="] * 8, " = ", ": ") + value
            lines.append(self.pick(*[""] * 6, "export ", "  ") + name + assignment)
        # Compose misreads a name without a value at the very end of a file, so only an assignment may lack the newline.
        text = "\n".join(lines) + ("" if "=" in lines[-1] and self.chance(0.15) else "\n")
        return text.replace("\n", "\r\n") if self.chance(0.05) else text

    def command(self) -> Any:
        if self.chance(0.3):
            return [self.word(), *(self.pick(self.text(), "a b", "a;b", "") for _ in range(self.random.randrange(3)))]
        words = self.some(COMMAND_WORDS, 3) + ([self.pick(*OPERATORS)] if self.chance(0.2) else [])
        return " ".join([self.word(), *words])

    def assignments(self) -> Any:
        """Returns `environment` or `build.args`, as a list or a map."""
        names = self.some([*VARIABLES, "HOME"], 3)
        if self.chance(0.4):
            return [name + self.pick("", "=", "=a=b", *["=" + self.text()] * 4) for name in names]
        return {name: self.pick(None, None, "", 8080, 1.5, True, *[self.text()] * 7) for name in names}

    def build(self) -> Any:
        context = self.pick(".", "./app", "app", "./app/", "${UNSET:-app}")
        if self.chance(0.35):
            return context
        fields = {"context": context, "dockerfile": "Dockerfile.dev", "target": self.word(), "args": self.assignments()}
        return dict(self.some(list(fields.items()), 4))

    def health_check(self, required: bool) -> Any:
        if not required and self.chance(0.2):
            return self.pick({"disable": True}, {"test": ["NONE"]})
        test = self.pick(f"check {self.text()} || exit 1", ["CMD", "check", self.text()], ["CMD-SHELL", "check $$A; true"])
        interval = self.pick("5s", "1m30s", "250ms", "1.5s", "${UNSET:-2s}")
        options = {"interval": interval, "retries": self.pick(1, 5, "${UNSET:-7}")}
        return {"test": test} | {key: value for key, value in options.items() if self.chance(0.5)}

    def dependencies(self, candidates: list[str]) -> Any:
        names = self.some(candidates)
        if self.chance(0.4):
            return names
        result = {}
        for name in names:
            # Only `db` is certain to have a health check.
            conditions = ["service_started", "service_completed_successfully"] + ["service_healthy"] * 3 * (name == "db")
            result[name] = {"condition": self.pick(*conditions)} | self.pick({}, {}, {"required": False}, {"required": True})
        return result

    def volume(self, target: str) -> Any:
        source = self.pick("./data", "./app/../data", ".", "./data/", "~/data", "${HOME}/data", "${UNSET:-./data}")
        access = self.pick({}, {}, {"read_only": True}, {"read_only": False}, {"read_only": "${UNSET:-true}"})
        return self.pick(
            f"{source}:{target}{self.pick('', '', '/', ':ro', ':rw', ':ro,z', ':cached')}",
            f"store:{target}{self.pick('', ':ro', ':nocopy')}",
            {"type": "bind", "source": self.pick(source, "data"), "target": target} | access,
            self.pick({"type": "volume", "source": "store"}, {"type": "tmpfs"}) | {"target": target} | access,
        )

    def tmpfs(self) -> Any:
        # Each target always has the same options, because Compose merges these entries by their whole text.
        entries = self.some(["/run/a", "/run/b:size=1m", "/run/c:ro,mode=1777"])
        return entries[0] if self.chance(0.4) else entries

    def file_references(self, name: str) -> Any:
        """Returns a service's `secrets` or `configs`."""
        targets = [f"/etc/{name}", f"{name}.txt"]
        return [self.pick(name, {"source": name}, {"source": name, "target": self.pick(*targets)})]

    def deploy(self) -> Any:
        policy = {"condition": self.pick("none", "any", "on-failure", "on-failure")}
        return {"restart_policy": policy | self.pick({}, {"max_attempts": self.random.randint(1, 4)})}

    def tag_inside(self, fields: Fields) -> None:
        """Puts `!reset` or `!override` on one nested value."""
        key = self.pick(*fields)
        value = fields[key]
        if isinstance(value, dict) and self.chance(0.4):
            self.tag_inside(value)
        elif key in ("test", "condition") or (value is not None and self.chance(0.4)):
            fields[key] = Prefixed("!override", value)
        else:
            fields[key] = Prefixed("!reset", None)

    def move_to_anchors(self, service: Fields, anchors: Fields) -> None:
        """Replaces one of the service's values with an alias or a merge key, and adds the definitions to `anchors`."""

        def anchor(value: Any) -> Alias:
            name = self.pick("base", "base.v", "my-base_", "a/b", "x+") + str(len(anchors))
            anchors[name] = Prefixed("&" + name, value)
            return Alias(name)

        movable = [key for key, value in service.items() if not isinstance(value, Prefixed)]
        if not movable:
            return
        key = self.pick(*movable)
        if self.chance(0.4):
            value = service[key]
            merges = key == "environment" and isinstance(value, dict)
            service[key] = {"<<": anchor(value), "A": self.word()} if merges else anchor(value)
        elif self.chance(0.6):
            service["<<"] = anchor({key: service.pop(key), "user": self.word()})
        else:
            service["<<"] = [anchor({key: service.pop(key), "user": "first"}), anchor({"user": "second", "hostname": "second"})]
