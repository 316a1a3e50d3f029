"""Generates one small Compose project: its files, its flags and its shell environment."""

from collections.abc import Callable
from pathlib import Path
from random import Random
from typing import Any

from values import VARIABLES, Fields, Values
from yaml_writer import Prefixed, document

# A service depends on and extends only services that precede it here, which rules out cycles.
SERVICES = ["db", "api", "web"]
# The names that Compose looks for, in its order of preference.
MAIN_NAMES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"]
OVERRIDE_NAMES = ["compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"]


class Project(Values):
    """Call `write()`, then pass `files`, `env_files` and `variables` to Compose."""

    def __init__(self, random: Random, root: Path) -> None:
        super().__init__(random, "main")
        self.root = root
        self.files: list[str] = []
        self.env_files: list[str] = []
        self.variables = {"HOME": str(root / "home")}
        # Settings such as COMPOSE_FILE that go into an env file instead of the shell.
        self.settings: list[str] = []
        self.service_env_files: set[str] = set()
        # Resources, such as `volumes`, that the services refer to.
        self.resources: set[str] = set()
        self.directories = {".", "home"}
        # All files of a project use the same few keys, so that merges have conflicts to resolve.
        self.keys = self.some(list(self.generators("web")), 4)
        self.keys += [key for key in ("environment", "env_file", "depends_on") if key not in self.keys and self.chance(0.3)]

    def generators(self, name: str) -> dict[str, Callable[[], Any]]:
        """Returns a function for each key that the service may have."""
        earlier = SERVICES[: SERVICES.index(name)] if name in SERVICES else []
        return ({"depends_on": lambda: self.dependencies(earlier)} if earlier else {}) | {
            "image": lambda: f"{self.word()}:{self.pick('1', 'latest', '${UNSET-2}')}",
            "command": self.command,
            "entrypoint": lambda: self.pick(self.command(), self.command(), [], ""),
            "environment": self.assignments,
            "env_file": self.env_file_references,
            "user": lambda: self.pick(self.word(), "1000", "1000:1000"),
            "working_dir": lambda: "/" + self.word(),
            "hostname": self.word,
            "restart": lambda: self.pick("no", "always", "unless-stopped", "on-failure", "on-failure:3"),
            "deploy": self.deploy,
            "healthcheck": lambda: self.health_check(required=name not in SERVICES[1:]),
            "volumes": lambda: [self.volume(target) for target in self.some(["/data", "/data/nested", "/srv"])],
            "tmpfs": self.tmpfs,
            "secrets": lambda: self.file_references("token"),
            "configs": lambda: self.file_references("settings"),
            "build": self.build,
        }

    def env_file_references(self) -> Any:
        names = self.some(["one.env", "two.env"])
        self.service_env_files.update(names)
        if self.chance(0.3):
            return names[0]
        entries = [self.pick(name, "./" + name, {"path": name}) for name in names]
        return entries + ([{"path": "missing.env", "required": False}] if self.chance(0.2) else [])

    def fields(self, name: str) -> Fields:
        generators = self.generators(name)
        fields = {key: generators[key]() for key in self.keys if key in generators and self.chance(0.6)}
        self.resources.update(fields.keys() & {"volumes", "secrets", "configs"})
        return fields or {"hostname": self.word()}

    def definition(self, name: str) -> Fields:
        """Returns a service that is complete without other files."""
        fields = {"build": self.build()} if self.chance(0.15) else {"image": self.word()}
        fields["command"] = self.command()
        if name == "db" and "depends_on" in self.keys:
            fields["healthcheck"] = self.health_check(required=True)
        return fields | self.fields(name)

    def changes(self, name: str) -> Fields:
        """Returns keys to merge into an existing service, some of them with `!reset` or `!override`."""
        fields = self.fields(name)
        for key, value in fields.items():
            needed = key in ("image", "command") or (key == "healthcheck" and name == "db")
            if key == "healthcheck" and len(value) > 1 and self.chance(0.4):
                del value["test"]
            elif self.chance(0.12) and not needed:
                fields[key] = Prefixed("!reset", self.pick(None, type(value)(), value))
            elif self.chance(0.15):
                fields[key] = Prefixed("!override", value)
            elif isinstance(value, dict) and self.chance(0.4):
                self.tag_inside(value)
        return fields

    def save(self, path: str, text: str) -> None:
        file = self.root / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(text.encode())

    def save_env_file(self, path: str, settings: list[str] | None = None) -> None:
        origin = path.replace("/", "-").replace(".", "")
        self.save(path, Values(self.random, origin).env_file(settings))

    def save_yaml(self, path: str, fields: Fields) -> None:
        self.directories.add(str(Path(path).parent))
        anchors: Fields = {}
        services = fields.get("services")
        for service in services.values() if isinstance(services, dict) else []:
            if isinstance(service, dict) and self.chance(0.25):
                self.move_to_anchors(service, anchors)
        # Compose rejects two files that give the same `x-` key values of different types.
        extensions = {f"x-{self.origin}-{index}": value for index, value in enumerate(anchors.values())}
        self.save(path, document(self.random, extensions | fields))

    def setting(self, name: str, value: str) -> None:
        """Sets one of Compose's environment variables, in the shell or in the project's env file."""
        if self.chance(0.5):
            self.variables[name] = value
        else:
            self.settings.append(f"{name}={value}")

    def include(self, names: list[str]) -> Any:
        """Writes a file that defines the services, and returns its entry for `include`."""
        self.origin = "included"
        path = self.pick("included.yaml", "sub/compose.yaml", "sub/compose.yaml")
        self.save_yaml(path, {"services": {name: self.definition(name) for name in names}})
        if path.startswith("sub/") and self.chance(0.5):
            self.save_env_file("sub/.env")
        if self.chance(0.4):
            return path
        entry: Fields = {"path": path}
        if self.chance(0.4):
            self.origin = "patch"
            self.save_yaml("patch.yaml", {"services": {names[-1]: self.changes(names[-1])}})
            entry["path"] = [path, "patch.yaml"]
        if self.chance(0.4):
            self.save_env_file("include.env")
            entry["env_file"] = self.pick("include.env", ["include.env"])
        if self.chance(0.3):
            entry["project_directory"] = self.pick(".", "elsewhere")
            self.directories.add(entry["project_directory"])
        return entry

    def library(self) -> Fields:
        """Writes a file with a service to extend, and returns the value for `extends`."""
        self.origin = "library"
        path = self.pick("library.yaml", "lib/library.yaml")
        services = {"base": self.definition("base")}
        if self.chance(0.3):
            services["derived"] = {"extends": "base"} | self.changes("derived")
        self.save_yaml(path, {"services": services})
        return {"file": path, "service": list(services)[-1]}

    def main_file(self, names: list[str], standalone: bool) -> Fields:
        """Returns the first file's fields. A standalone file refers to no other Compose file."""
        fields: Fields = {"name": self.pick("shop", "my-shop_2", "${UNSET:-named}")} if self.chance(0.25) else {}
        included = names[: self.random.randint(1, 2)] if not standalone and self.chance(0.35) else []
        if included:
            fields["include"] = [self.include(included)]
        library = self.library() if not standalone and self.chance(0.25) else None
        self.origin = "main"
        services = {}
        for index, name in enumerate(names):
            if name in included:
                if self.chance(0.5):
                    services[name] = self.changes(name)
            elif library and (index or "depends_on" not in self.keys) and self.chance(0.7):
                services[name] = {"extends": dict(library)} | self.changes(name)
            elif index and self.chance(0.35):
                base = self.pick(*names[:index])
                services[name] = {"extends": self.pick(base, {"service": base})} | self.changes(name)
            else:
                services[name] = self.definition(name)
        if len(names) > 1 and names[-1] in services and self.chance(0.3):
            services[names[-1]]["profiles"] = self.some(["debug", "tools"])
            if self.chance(0.7):
                self.setting("COMPOSE_PROFILES", self.pick("debug", "tools,debug", "other", "*", "other, tools"))
        return fields | ({"services": services} if services else {})

    def override_file(self, names: list[str], origin: str) -> Fields:
        self.origin = origin
        services: Fields = {name: self.changes(name) for name in self.some(names)}
        if self.chance(0.1):
            services[names[-1]] = Prefixed("!override", self.definition(names[-1]))
        elif len(names) > 1 and self.chance(0.08):
            services[names[-1]] = Prefixed("!reset", self.pick(None, {}))
        elif self.chance(0.04):
            return {"services": Prefixed("!override", {"db": self.definition("db")})}
        return ({"name": origin} if self.chance(0.1) else {}) | {"services": services}

    def write(self) -> None:
        names = SERVICES[: self.pick(1, 2, 2, 3)]
        mode = self.pick("discovery", "discovery", "flags", "COMPOSE_FILE")
        if mode == "discovery":
            main, *ignored = sorted(self.some(MAIN_NAMES), key=MAIN_NAMES.index)
            overrides = self.some(OVERRIDE_NAMES) if self.chance(0.7) else []
        else:
            main = self.pick("compose.yaml", "base.yaml", "deploy/base.yaml")
            overrides = self.some(["prod.yaml", "extra/ci.yml"]) if self.chance(0.8) else []
            ignored = ["compose.override.yaml"] if self.chance(0.3) else []
            if mode == "flags":
                self.files = [main, *overrides]
            else:
                self.setting("COMPOSE_FILE", ":".join([main, *overrides]))
        fields = self.main_file(names, standalone="/" in main)
        for index, path in enumerate(overrides):
            self.save_yaml(path, self.override_file(names, f"override{'ab'[index]}"))
        for path in ignored:
            self.save(path, "services: {ignored: {image: ignored, command: ignored}}\n")
        resources = {
            "volumes": {"store": self.pick(None, {}, {"name": "renamed"})},
            "secrets": {"token": {"file": "./data/file"}},
            "configs": {"settings": {"file": "data/file"}},
        }
        self.origin = "main"
        self.save_yaml(main, fields | {key: value for key, value in resources.items() if key in self.resources})
        self.write_variables()
        self.write_referenced_files()

    def write_variables(self) -> None:
        self.variables |= {name: self.pick("shell", "shell", "shell value", "") for name in VARIABLES if self.chance(0.3)}
        if self.chance(0.2):
            self.setting("COMPOSE_PROJECT_NAME", "from-variable")
        if self.chance(0.3):
            paths = self.some(["first.env", "vars/second.env"])
            for path in paths:
                self.save_env_file(path, self.settings if path == paths[0] else None)
            self.settings = []
            if self.chance(0.6):
                self.env_files = paths
            else:
                self.variables["COMPOSE_ENV_FILES"] = ",".join(paths)
        if self.settings or self.chance(0.5):
            self.save_env_file(".env", self.settings)
        if "deploy" in self.directories and self.chance(0.6):
            self.save_env_file("deploy/.env")

    def write_referenced_files(self) -> None:
        """Creates the targets of relative paths in every directory, so that a wrong base directory gives a wrong value."""
        for directory in sorted(self.directories):
            self.save(f"{directory}/data/file", "data\n")
            if directory == "home":
                continue
            for name in ("Dockerfile", "Dockerfile.dev", "app/Dockerfile", "app/Dockerfile.dev"):
                self.save(f"{directory}/{name}", "FROM scratch\n")
            for name in sorted(self.service_env_files):
                self.save_env_file(str(Path(directory, name)))
