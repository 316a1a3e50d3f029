#!/usr/bin/env python3
"""Tests `eddy image sync` with the `eddy` of PATH. Run it as root.

Buildah and Skopeo are real, and so is the registry, which listens on loopback and stands in for docker.io. Docker and Podman are
fakes that record their arguments. The engines get their own configuration and storage, and cannot reach another registry.
"""
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

TOOLS = {name: shutil.which(name) for name in ["eddy", "buildah", "skopeo", "docker-registry"]}
IDLE = {"command": ["sleep", "1000"]}

# Stands in for podman, and for docker with the containerd image store. Its state is in the JSON file beside it.
FAKE_ENGINE = """
import json, os, sys
from pathlib import Path

def short(name):
    return name.removeprefix("docker.io/").removeprefix("library/")

path, arguments = Path(sys.argv[0] + ".json"), sys.argv[1:]
state = json.loads(path.read_text())
state["calls"].append(arguments)
images, name, served = state["images"], short(arguments[-1]), state["served"]
uses_buildx = path.stem == "docker" and "buildx" not in state["failing"] and os.environ.get("DOCKER_BUILDKIT") != "0"
if "--load" in arguments and not uses_buildx:
    print("unknown flag: --load", file=sys.stderr)
    sys.exit(125)
fails = arguments[0] in state["failing"]
if arguments[0] == "build" and not fails:
    if uses_buildx and os.environ.get("BUILDX_NO_DEFAULT_ATTESTATIONS") != "1":
        # The ID is the digest of an index, which includes an attestation with the time of the build.
        served = served | {"id": "%064x" % len(state["calls"])}
    images |= {short(word.removeprefix("--tag=")): served for word in arguments if word.startswith("--tag=")}
    state["input"], state["token"] = sys.stdin.read(), os.environ.get("TOKEN")
elif arguments[0] == "pull" and not fails:
    images[name] = served
path.write_text(json.dumps(state))
if fails or arguments[0] in ("image", "save") and name not in images:
    sys.exit("fake engine: cannot " + arguments[0])
if arguments[0] == "save":
    sys.stdout.buffer.write(Path(images[name]["archive"]).read_bytes())
elif arguments[0] == "image":
    # Docker's ID is not the digest of the configuration, and even an image that was never pushed has a RepoDigest.
    identifier = "sha256:" + images[name]["id"][::-1] if path.stem == "docker" else images[name]["id"]
    print({"--format={{.Id}}": identifier, "--format={{len .RepoDigests}}": 1}[arguments[2]])
else:
    print("fake engine:", arguments[0])
"""


def run(command, environment, **options):
    result = subprocess.run(
        command, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60, **options)
    result.text = result.stdout + result.stderr
    return result


class Case(unittest.TestCase):
    """A project called `shop`, with an empty image store and empty engine storage."""

    @classmethod
    def setUpClass(cls):
        missing = [name for name, path in TOOLS.items() if path is None]
        if missing:
            raise AssertionError(f"not on PATH: {', '.join(missing)}. Run .ci/install-tools.")

    def setUp(self):
        self.scratch = Path(tempfile.mkdtemp(prefix="eddy-sync-")).resolve()
        self.addCleanup(shutil.rmtree, self.scratch)
        self.project, self.bin, home, temporary = (self.scratch / name for name in ["shop", "bin", "home", "tmp"])
        for folder in [self.project, self.bin, home / ".config/containers", temporary]:
            folder.mkdir(parents=True)
        # The port stays reserved while no registry listens on it.
        reservation = socket.socket()
        self.addCleanup(reservation.close)
        reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reservation.bind(("127.0.0.1", 0))
        self.port = reservation.getsockname()[1]
        self.address, self.registry = f"127.0.0.1:{self.port}", None
        registries, storage = (home / ".config/containers" / name for name in ["registries.conf", "storage.conf"])
        # There are no search registries, as on Debian.
        registries.write_text(f'[[registry]]\nprefix = "docker.io"\nlocation = "{self.address}"\ninsecure = true\n')
        storage.write_text(f'[storage]\ndriver = "vfs"\ngraphroot = "{home}/graph"\nrunroot = "{home}/run"\n')
        self.environment = {
            "PATH": str(self.bin), "HOME": str(home), "TMPDIR": str(temporary), "EDDY_IMAGES": str(self.scratch / "images"),
            "CONTAINERS_REGISTRIES_CONF": str(registries), "CONTAINERS_STORAGE_CONF": str(storage),
            # RUN steps then need neither an OCI runtime nor cgroups.
            "BUILDAH_ISOLATION": "chroot",
            # A request for any host but loopback ends at the test's own port.
            "HTTP_PROXY": f"http://{self.address}", "HTTPS_PROXY": f"http://{self.address}",
        }

    def install(self, *names):
        for name in names:
            (self.bin / name).symlink_to(TOOLS[name])

    def start_registry(self):
        configuration = self.scratch / "registry.yml"
        configuration.write_text(json.dumps({
            "version": "0.1", "http": {"addr": self.address},
            "storage": {"filesystem": {"rootdirectory": str(self.scratch / "registry")}},
        }))
        log = self.scratch / "registry.log"
        with log.open("w") as output:
            self.registry = subprocess.Popen(
                [TOOLS["docker-registry"], "serve", configuration], env={}, stdout=output, stderr=output)
        self.addCleanup(self.stop_registry)
        deadline = time.monotonic() + 20
        while self.registry.poll() is None and time.monotonic() < deadline:
            with socket.socket() as probe:
                if probe.connect_ex(("127.0.0.1", self.port)) == 0:
                    return
            time.sleep(0.02)
        self.fail(f"the registry did not start:\n{log.read_text()}")

    def stop_registry(self):
        self.registry.kill()
        self.registry.wait()

    def tool(self, name, *arguments):
        result = run([TOOLS[name], *arguments], self.environment)
        self.assertEqual(result.returncode, 0, result.text)
        return result.stdout.strip()

    def make_image(self, name, content):
        """Builds an image with the host's sh, cat and sleep, and with `content` in /content. Returns its ID."""
        context = self.scratch / "base"
        if not context.exists():
            programs = ["/bin/sh", "/bin/cat", "/bin/sleep"]
            for file in {*programs, *re.findall(r"(/\S+) \(0x", subprocess.check_output(["ldd", *programs], text=True))}:
                copy = context / "root" / file[1:]
                copy.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(file, copy)
            (context / "Dockerfile").write_text("FROM scratch\nCOPY root /\nENV PATH=/bin\n")
        (context / "root/content").write_text(content + "\n")
        # The vfs driver misses a change that keeps a file's size and the second of its modification time.
        os.utime(context / "root/content", (1, 1))
        return self.tool("buildah", "build", "--quiet", "--tag", name, context)

    def publish(self, name, content):
        """Puts an image into the registry only. Returns the digest of its manifest."""
        if self.registry is None:
            self.start_registry()
        digest = self.scratch / "digest"
        self.make_image("draft", content)
        self.tool("buildah", "push", "--tls-verify=false", f"--digestfile={digest}", "draft", f"docker://{self.address}/{name}")
        self.tool("buildah", "rmi", "draft")
        return digest.read_text()

    def write(self, path, text):
        (self.project / path).parent.mkdir(parents=True, exist_ok=True)
        (self.project / path).write_text(text)

    def compose(self, **services):
        self.write("compose.yaml", json.dumps({"services": {name: IDLE | keys for name, keys in services.items()}}))

    def eddy(self, *arguments, code=0):
        result = run([TOOLS["eddy"], *arguments], self.environment, cwd=self.project)
        self.assertEqual(result.returncode, code, result.text)
        return result

    def sync(self, *arguments, prints, code=0):
        """Checks the lines of standard output, without the sizes and digests. Returns standard error."""
        result = self.eddy("image", "sync", *arguments, code=code)
        self.assertEqual([line.split(": ")[0] for line in result.stdout.splitlines()], prints, result.text)
        return result.stderr

    def simulate(self, *arguments, code=0):
        return self.eddy("simulate", "--store", self.scratch / "store", *arguments, code=code)

    def assert_content(self, service, content, *arguments):
        self.simulate("--run", f"{service}: sh -c 'read text < /content; echo $text; test \"$text\" = \"{content}\"'", *arguments)


class RealEngines(Case):
    def setUp(self):
        super().setUp()
        self.install("buildah", "skopeo")


class Builds(RealEngines):
    def setUp(self):
        super().setUp()
        self.make_image("base", "base")

    def test_builds_under_the_name_of_compose_and_follows_the_context(self):
        self.publish("library/tiny:1", "base")
        self.write("Dockerfile", "FROM docker.io/library/tiny:1\nCOPY content /\nRUN echo ran > /ran\n")
        self.write("content", "one\n")
        self.compose(web={"build": "."})
        self.assertIn("eddy image sync", self.simulate(code=254).stderr)
        self.assertIn("Building shop-web with buildah", self.sync(prints=["Added shop-web"]))
        self.assert_content("web", "one")
        self.simulate("--run", "web: cat /ran")
        self.assertNotIn("Importing", self.sync(prints=["shop-web is up to date"]))
        self.write("content", "two\n")
        self.sync(prints=["Updated shop-web"])
        self.assert_content("web", "two")

    def test_target_arguments_and_a_dockerfile_elsewhere(self):
        self.write("docker/web.docker", (
            "FROM base AS wanted\nARG A\nARG B\nARG C=default\nCOPY word /\nRUN echo $(cat /word) $A $B $C > /content\n"
            "FROM base\nRUN exit 1\n"))
        self.write("app/word", "context\n")
        self.write(".env", "B=from-env\n")
        self.compose(web={"build": {
            "context": "app", "dockerfile": "../docker/web.docker", "target": "wanted", "args": ["A=x y=z", "B", "C"]}})
        self.sync(prints=["Added shop-web"])
        self.assert_content("web", "context x y=z from-env default")

    def test_inline_dockerfile(self):
        self.write("app/content", "inline\n")
        self.compose(web={"build": {"context": "app", "dockerfile_inline": "FROM base\nCOPY content /\n"}})
        self.sync(prints=["Added shop-web"])
        self.sync(prints=["shop-web is up to date"])
        self.assert_content("web", "inline")

    def test_healthcheck_survives(self):
        self.write("Dockerfile", "FROM base\nHEALTHCHECK --interval=1s CMD echo checked > /content\n")
        self.compose(db={"build": "."}, web={"image": "base", "depends_on": {"db": {"condition": "service_healthy"}}})
        self.sync(prints=["Added shop-db", "Added base"])
        self.assert_content("db", "checked")

    def test_service_built_from_another(self):
        self.write("core/Dockerfile", "FROM base\nCOPY content /\n")
        self.write("core/content", "one\n")
        self.write("web/Dockerfile", "FROM shop-core\nRUN echo $(cat /content) web > /content\n")
        self.compose(web={"build": "web", "depends_on": ["core"]}, core={"build": "core"})
        self.sync(prints=["Added shop-core", "Added shop-web"])
        self.write("core/content", "two\n")
        self.sync(prints=["Updated shop-core", "Updated shop-web"])
        self.assert_content("web", "two web")

    def test_service_as_an_additional_context(self):
        self.write("core/Dockerfile", "FROM base\nRUN echo core > /content\n")
        self.write("web/Dockerfile", "FROM parent\nRUN echo $(cat /content) web > /content\n")
        self.compose(web={"build": {"context": "web", "additional_contexts": {"parent": "service:core"}}}, core={"build": "core"})
        self.sync(prints=["Added shop-core", "Added shop-web"])
        self.assert_content("web", "core web")

    def test_named_image_is_built_once_and_not_pulled(self):
        self.write("Dockerfile", "FROM base\nRUN echo built > /content\n")
        for name in ["team/app:2", "docker.io/team/other", f"{self.address}/app:2"]:
            with self.subTest(name):
                self.compose(worker={"image": name}, web={"build": ".", "image": name})
                self.assertNotIn("Pulling", self.sync(prints=[f"Added {name}"]))
                self.assert_content("worker", "built")

    def test_secrets(self):
        self.write("Dockerfile", (
            "FROM base\nRUN --mount=type=secret,id=a --mount=type=secret,id=b echo $(cat /run/secrets/*) > /content\n"))
        self.write("a.txt", "file\n")
        self.write(".env", "TOKEN=variable\n")
        self.write("compose.yaml", json.dumps({
            "services": {"web": IDLE | {"build": {"context": ".", "secrets": ["a", "b"]}}},
            "secrets": {"a": {"file": "a.txt"}, "b": {"environment": "TOKEN"}}}))
        self.sync(prints=["Added shop-web"])
        self.assert_content("web", "file variable")

    def test_failing_build_keeps_the_old_image_and_the_others_go_on(self):
        self.write("bad/Dockerfile", "FROM base\nRUN echo old > /content\n")
        self.write("good/Dockerfile", "FROM base\nRUN echo good > /content\n")
        self.compose(bad={"build": "bad"})
        self.sync(prints=["Added shop-bad"])
        self.write("bad/Dockerfile", "FROM base\nRUN echo compiler says $((6 * 7)); exit 3\n")
        self.compose(bad={"build": "bad"}, good={"build": "good"})
        errors = self.sync(prints=["Added shop-good"], code=255)
        self.assertIn("compiler says 42", errors)
        self.assertIn("error: shop-bad: buildah build failed", errors)
        self.assert_content("bad", "old")

    def test_image_built_by_hand_wins_over_the_registry(self):
        self.publish("library/mine:latest", "registry")
        self.make_image("mine", "one")
        self.compose(web={"image": "mine"})
        self.assertNotIn("Pulling", self.sync(prints=["Added mine"]))
        self.sync(prints=["mine is up to date"])
        self.make_image("mine", "two")
        self.sync(prints=["Updated mine"])
        self.assert_content("web", "two")

    def test_image_built_by_hand_with_a_registry_in_its_name(self):
        name = f"{self.address}/mine:1"
        self.compose(web={"image": name})
        for outcome in ["Added", "Updated"]:
            self.make_image(name, outcome)
            self.assertNotIn("Pulling", self.sync(prints=[f"{outcome} {name}"]))

    def test_profiles(self):
        self.write("Dockerfile", "FROM base\nENV DEBUG=1\n")
        self.compose(web={"image": "base"}, debug={"build": ".", "profiles": ["tools"]})
        self.sync(prints=["Added base"])
        self.environment["COMPOSE_PROFILES"] = "tools"
        self.sync(prints=["Added shop-debug", "base is up to date"])

    def test_merged_files_and_a_file_elsewhere(self):
        self.write("Dockerfile", "FROM base\nARG A\nRUN echo $A > /content\n")
        self.compose(web={"build": {"context": ".", "args": {"A": "first"}}})
        self.write("test.yaml", json.dumps({"services": {"web": {"build": {"args": {"A": "second"}}}}}))
        files = ["-f", "compose.yaml", "-f", "test.yaml"]
        self.sync(*files, prints=["Added shop-web"])
        self.assert_content("web", "second", *files)
        self.write("other/stack.yaml", json.dumps({"services": {"web": IDLE | {"build": ".."}}}))
        self.sync("other/stack.yaml", prints=["Added other-web"])


class Pulls(RealEngines):
    def test_pulls_and_follows_a_moved_tag(self):
        self.publish("library/tiny:1", "one")
        self.compose(web={"image": "tiny:1"}, twin={"image": "docker.io/library/tiny:1", "pull_policy": "always"})
        self.sync(prints=["Added tiny:1"])
        self.assert_content("twin", "one")
        self.assertNotIn("Importing", self.sync(prints=["tiny:1 is up to date"]))
        self.publish("library/tiny:1", "two")
        self.sync(prints=["Updated tiny:1"])
        self.assert_content("web", "two")

    def test_either_program_pulls_from_a_loopback_registry_without_tls(self):
        name = f"{self.address}/team/tiny:1"
        self.compose(web={"image": name, "pull_policy": "always"})
        for program, outcome in [("skopeo", "Added"), ("buildah", "Updated")]:
            with self.subTest(program):
                self.publish("team/tiny:1", program)
                for link in list(self.bin.iterdir()):
                    link.unlink()
                self.install(program)
                self.sync(prints=[f"{outcome} {name}"])
                self.assertNotIn("Importing", self.sync(prints=[f"{name} is up to date"]))
                self.assert_content("web", program)

    def test_pinned_digest(self):
        digest = self.publish("library/tiny:1", "pinned")
        self.publish("library/tiny:1", "moved")
        name = f"tiny:1@{digest}"
        self.compose(web={"image": name}, current={"image": "tiny:1"})
        self.sync(prints=[f"Added {name}", "Added tiny:1"])
        self.assert_content("web", "pinned")
        self.assert_content("current", "moved")
        self.stop_registry()
        self.compose(web={"image": name})
        self.assertEqual(self.sync(prints=[f"{name} is up to date"]), "")

    def test_image_for_several_platforms(self):
        self.start_registry()
        self.tool("buildah", "manifest", "create", "list")
        for platform in ["arm64", "amd64"]:
            self.make_image(platform, platform)
            self.tool("buildah", "manifest", "add", f"--arch={platform}", "list", f"containers-storage:localhost/{platform}")
        digest = self.scratch / "digest"
        self.tool(
            "buildah", "manifest", "push", "--all", "--tls-verify=false", f"--digestfile={digest}", "list",
            f"docker://{self.address}/library/tiny:1")
        pinned = f"tiny@{digest.read_text()}"
        self.compose(web={"image": "tiny:1"}, pinned={"image": pinned})
        self.sync(prints=["Added tiny:1", f"Added {pinned}"])
        self.assertNotIn("Importing", self.sync("--pull", prints=["tiny:1 is up to date", f"{pinned} is up to date"]))
        self.assert_content("web", "amd64")
        self.assert_content("pinned", "amd64")

    def test_registry_down(self):
        self.publish("library/tiny:1", "one")
        self.compose(web={"image": "tiny:1"})
        self.sync(prints=["Added tiny:1"])
        self.stop_registry()
        self.assertIn("warning: tiny:1 may be outdated", self.sync("--pull", prints=["tiny:1 is up to date"]))
        self.assert_content("web", "one")
        self.make_image("mine", "mine")
        self.compose(db={"image": "absent:1"}, web={"image": "mine"})
        self.assertIn("error: absent:1: skopeo", self.sync(prints=["Added mine"], code=255))

    def test_registry_down_uses_the_copy_of_the_engine(self):
        self.publish("library/tiny:1", "one")
        self.tool("buildah", "pull", "docker.io/library/tiny:1")
        self.stop_registry()
        self.compose(web={"image": "tiny:1"})
        self.assertIn("warning: tiny:1 may be outdated", self.sync("--pull", prints=["Added tiny:1"]))

    def test_registry_down_does_not_go_back_to_an_older_copy_of_the_engine(self):
        # A FROM line leaves such a copy, which Skopeo never updates.
        self.publish("library/tiny:1", "old")
        self.tool("buildah", "pull", "docker.io/library/tiny:1")
        self.publish("library/tiny:1", "new")
        self.compose(web={"image": "tiny:1"})
        self.sync("--pull", prints=["Added tiny:1"])
        self.stop_registry()
        self.sync(prints=["tiny:1 is up to date"])
        self.assert_content("web", "new")

    def test_unknown_image(self):
        self.publish("library/tiny:1", "one")
        self.compose(db={"image": "tiny:2"}, web={"image": "tiny:1"})
        errors = self.sync(prints=["Added tiny:1"], code=255)
        self.assertIn("manifest unknown", errors)
        self.assertIn("error: tiny:2: ", errors)

    def test_pull_policy_missing(self):
        self.publish("library/tiny:1", "one")
        self.compose(web={"image": "tiny:1", "pull_policy": "missing"})
        self.sync(prints=["Added tiny:1"])
        self.publish("library/tiny:1", "two")
        self.assertEqual(self.sync(prints=["tiny:1 is up to date"]), "")
        self.assert_content("web", "one")

    def test_pull_policy_never(self):
        self.publish("library/tiny:1", "one")
        self.compose(web={"image": "tiny:1", "pull_policy": "never"})
        self.assertIn("pull_policy is never", self.sync(prints=[], code=255))
        self.tool("buildah", "pull", "docker.io/library/tiny:1")
        self.publish("library/tiny:1", "two")
        self.assertNotIn("Pulling", self.sync(prints=["Added tiny:1"]))
        self.assert_content("web", "one")


class MissingEngines(Case):
    def test_no_engine(self):
        self.compose(web={"build": "."}, db={"image": "tiny:1"})
        errors = self.sync(prints=[], code=255)
        self.assertIn("error: shop-web, tiny:1: no container engine works", errors)
        self.assertIn("Install Docker, Podman, or Buildah and Skopeo", errors)

    def test_no_engine_is_needed_for_the_host(self):
        self.compose(web={"build": ".", "x-eddy": {"image": "host"}})
        self.sync(prints=["No service uses an image."])

    def test_skopeo_cannot_build(self):
        self.install("skopeo")
        self.compose(web={"build": "."})
        self.assertIn("Install Buildah", self.sync(prints=[], code=255))


class FakeEngines(Case):
    def setUp(self):
        super().setUp()
        self.id, self.archive = self.make_image("served", "served"), self.scratch / "served.tar"
        self.tool("buildah", "push", "served", f"docker-archive:{self.archive}")

    def fake(self, name, failing=(), images=(), local=None):
        """The names in `images` stand for `local`, or else for the image that builds and pulls produce."""
        served = {"id": self.id, "archive": str(self.archive)}
        (self.bin / name).write_text(f"#!{sys.executable} -IS{FAKE_ENGINE}")
        (self.bin / name).chmod(0o755)
        (self.bin / f"{name}.json").write_text(json.dumps({
            "calls": [], "failing": failing, "images": dict.fromkeys(images, local or served), "served": served}))

    def state(self, name):
        return json.loads((self.bin / f"{name}.json").read_text())

    def calls(self, name):
        """The command lines, without those that only inspect an image or look for buildx."""
        return [" ".join(call) for call in self.state(name)["calls"] if call[0] not in ("image", "buildx")]

    def compose_build_and_pulls(self):
        self.write("app/web.docker", "FROM scratch\n")
        self.compose(
            web={"build": {"context": "app", "dockerfile": "web.docker", "target": "test", "args": {"A": "1"}}},
            db={"image": "tiny:1"}, cache={"image": f"{self.address}/tiny:1"})
        self.sync(prints=["Added shop-web", "Added tiny:1", f"Added {self.address}/tiny:1"])
        self.assert_content("web", "served")
        return f"--file={self.project}/app/web.docker --target=test --build-arg=A=1 {self.project}/app"

    def test_docker(self):
        self.fake("docker")
        self.fake("podman")
        rest = self.compose_build_and_pulls()
        self.assertEqual(self.calls("docker"), [
            "info",
            f"build --load --platform=linux/amd64 --tag=shop-web:latest {rest}", "save shop-web:latest",
            "pull --platform=linux/amd64 docker.io/library/tiny:1", "save docker.io/library/tiny:1",
            f"pull --platform=linux/amd64 {self.address}/tiny:1", f"save {self.address}/tiny:1"])
        self.assertEqual(self.calls("podman"), [])

    def test_podman_when_docker_has_no_daemon(self):
        self.fake("docker", failing=["info"])
        self.fake("podman")
        rest = self.compose_build_and_pulls()
        self.assertEqual(self.calls("docker"), ["info"])
        self.assertEqual(self.calls("podman"), [
            "info",
            f"build --format=docker --layers --platform=linux/amd64 --tag=localhost/shop-web:latest {rest}",
            "save localhost/shop-web:latest",
            "pull --platform=linux/amd64 docker.io/library/tiny:1", "save docker.io/library/tiny:1",
            f"pull --platform=linux/amd64 --tls-verify=false {self.address}/tiny:1", f"save {self.address}/tiny:1"])

    def test_buildah_when_docker_has_no_daemon(self):
        self.fake("docker", failing=["info"])
        self.compose(web={"image": "served"})
        self.assertIn("'docker info' fails", self.sync(prints=[], code=255))
        self.install("buildah", "skopeo")
        self.sync("--engine", "docker", prints=[], code=255)
        self.sync(prints=["Added served"])

    def test_chosen_engine(self):
        self.fake("docker")
        self.fake("podman")
        self.compose(web={"image": "tiny:1"})
        self.sync("--engine", "podman", prints=["Added tiny:1"])
        self.assertEqual(self.calls("docker"), [])

    def test_unchanged_image_is_not_saved_again(self):
        self.fake("docker")
        self.compose(web={"image": "tiny:1"})
        self.sync(prints=["Added tiny:1"])
        self.sync(prints=["tiny:1 is up to date"])
        self.assertEqual([call.split()[0] for call in self.calls("docker")], ["info", "pull", "save", "info"])

    def test_unchanged_build_is_not_saved_again(self):
        self.fake("docker")
        self.compose(web={"build": "."})
        self.sync(prints=["Added shop-web"])
        self.assertNotIn("Importing", self.sync(prints=["shop-web is up to date"]))

    def test_legacy_builder(self):
        self.fake("docker", failing=["buildx"])
        self.compose(web={"build": "."})
        self.sync(prints=["Added shop-web"])
        self.fake("docker")
        self.environment["DOCKER_BUILDKIT"] = "0"
        self.sync(prints=["shop-web is up to date"])

    def test_rebuilt_image_is_replaced_only_on_request(self):
        rebuilt = {"id": self.make_image("rebuilt", "rebuilt"), "archive": str(self.scratch / "rebuilt.tar")}
        self.tool("buildah", "push", "rebuilt", f"docker-archive:{rebuilt['archive']}")
        self.fake("docker", images=["api:dev"])
        self.compose(web={"image": "api:dev"})
        self.sync(prints=["Added api:dev"])
        for keys in [{}, {"pull_policy": "missing"}, {"pull_policy": "daily"}]:
            self.fake("docker", images=["api:dev"], local=rebuilt)
            self.compose(web={"image": "api:dev"} | keys)
            self.assertEqual("ignored pull_policy" in self.sync(prints=["Updated api:dev"]), "daily" in keys.values())
            self.assertEqual(self.calls("docker"), ["info", "save api:dev"])
            self.sync("--pull", prints=["Updated api:dev"])

    def test_image_built_by_hand_is_not_pulled(self):
        for engine, name, stored in [("docker", "mine", "mine:latest"), ("podman", "ours", "localhost/ours:latest")]:
            with self.subTest(engine):
                self.fake(engine, images=[stored])
                self.compose(web={"image": name})
                self.sync("--engine", engine, prints=[f"Added {name}"])
                self.assertEqual(self.calls(engine), ["info", f"save {stored}"])

    def test_inline_dockerfile_and_secret_are_not_arguments(self):
        self.fake("docker")
        self.write(".env", "TOKEN=hush\n")
        self.write("compose.yaml", json.dumps({
            "services": {"web": {"build": {"dockerfile_inline": "FROM scratch\n", "secrets": ["key"]}}},
            "secrets": {"key": {"environment": "TOKEN"}}}))
        self.sync(prints=["Added shop-web"])
        self.assertEqual(
            self.calls("docker")[1],
            f"build --load --platform=linux/amd64 --tag=shop-web:latest --file=- --secret=id=key,env=TOKEN {self.project}")
        self.assertEqual([self.state("docker")[key] for key in ["input", "token"]], ["FROM scratch\n", "hush"])

    def test_failing_or_truncated_save_stores_nothing(self):
        self.compose(web={"image": "tiny:1"})
        self.fake("docker", failing=["save"])
        self.assertIn("error: tiny:1: docker save failed", self.sync(prints=[], code=255))
        self.fake("docker")
        os.truncate(self.archive, self.archive.stat().st_size // 2)
        errors = self.sync(prints=[], code=255)
        self.assertIn("error: tiny:1: ", errors)
        self.assertNotIn("/proc/self/fd", errors)
        self.assertNotIn("tiny", self.eddy("image", "list").stdout)


if __name__ == "__main__":
    unittest.main()
