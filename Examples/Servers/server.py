"""What the adapters share: Maelstrom's protocol on the standard streams, and a server as a child process.

docs/guides/server-adapter.md says how to write an adapter.
"""
import json
import os
import pwd
import shlex
import shutil
import subprocess
import sys
import threading
import time
import traceback

TIMEOUT = 2  # The seconds that a call to the server may take.
INIT_TIMEOUT = float(os.environ.get("EDDY_INIT_TIMEOUT", 10))  # The seconds that Eddy waits for the answer to `init`.
OPTIONS = shlex.split(os.environ.get("OPTIONS", ""))  # Further arguments of the server: --env OPTIONS='…'.
READS = {"read", "poll", "list_committed_offsets"}  # If such a request fails, nothing has happened.


class Failure(Exception):
    """An operation that did not happen: 10 not supported, 11 not available,
    14 aborted, 20 no such key, 22 another value, 30 conflict."""

    def __init__(self, code: int, text: str) -> None:
        super().__init__(text)
        self.code = code


class Adapter:
    """A node: a server of the system under test, and a method for each type of request, named after it.

    Such a method takes the request and returns the reply's fields, if there are any. Requests run in threads.
    """

    patience: float = max(INIT_TIMEOUT - 1, INIT_TIMEOUT * 0.9)  # The seconds from the node's start to its answer to `init`.
    restarts = False  # Whether a server that ends by itself is started again a second later, as a service manager does.
    name: str  # The node's name, such as "n0". Its host has the same name.
    names: list[str]  # The names of all nodes.
    directory: str  # The node's own directory. What is there outlives the node's kills.
    _reason: Exception | None = None  # Why the server is not ready.

    def start(self) -> None:
        """Starts the server, with the method `run`."""

    def check(self) -> None:
        """Asks the server something. Raises an error while it does not answer."""

    def leads(self) -> bool:
        """Whether this node's server leads the others. Asked with `--env ROLES=yes`, so that faults can be aimed."""
        raise NotImplementedError

    def file(self, name: str, text: str) -> str:
        """Writes a file into the node's directory, unless it is there from before a kill. Returns its path."""
        path = f"{self.directory}/{name}"
        if not os.path.exists(path):
            with open(path, "w") as file:
                file.write(text)
        return path

    def run(self, *command: str) -> None:
        """Starts a program in the background. When the program ends, so does the node, unless `restarts` is set."""
        def start() -> subprocess.Popen:
            return subprocess.Popen(
                (shutil.which(command[0]) or command[0], *command[1:]), stdin=subprocess.DEVNULL, stdout=sys.stderr,
                env=self._environment())

        def wait(program: subprocess.Popen) -> None:
            while True:
                log(f"{command[0]} has ended with status {program.wait()}")
                if not self.restarts:
                    os._exit(1)
                time.sleep(1)
                try:
                    program = start()
                except OSError as error:
                    log(f"{command[0]} cannot be started again: {error}")
                    os._exit(1)

        threading.Thread(target=wait, args=(start(),), daemon=True).start()

    def _environment(self) -> dict[str, str]:
        """The server's variables. In virtual time only what `--env` gives is this machine's: Go, for one, copies all
        variables, so that its garbage collector runs at other times if there is one more."""
        if "EDDY_ENV" not in os.environ:
            return dict(os.environ)
        names = [name for name in os.environ["EDDY_ENV"].split() if not name.startswith("EDDY_")]
        given = {name: os.environ[name] for name in names if name in os.environ}
        path = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
        return {"PATH": path, "HOME": self.directory, "LANG": "C.UTF-8", "TMPDIR": os.environ["TMPDIR"], **given}

    def leave_root(self, name: str) -> None:
        """Goes on as this user of the server's package, if it is root: some servers refuse to run as root."""
        if os.geteuid() != 0:
            return
        user = pwd.getpwnam(name)
        for path in self.directory, os.environ["TMPDIR"]:
            os.chown(path, user.pw_uid, user.pw_gid)
        os.setgid(user.pw_gid)
        os.setuid(user.pw_uid)

    def serve(self) -> None:
        """Answers requests until the standard input ends."""
        if len(sys.argv) != 2:
            sys.exit("The node needs a directory. End the command with: -- {dir}")
        self.directory = sys.argv[1]
        # Programs name temporary files by their process ids, which several runs at the same time have in common.
        os.environ["TMPDIR"] = f"{self.directory}.tmp"
        os.makedirs(os.environ["TMPDIR"], exist_ok=True)
        for line in sys.stdin:
            threading.Thread(target=self._answer, args=(json.loads(line),), daemon=True).start()

    def init(self, request: dict) -> None:
        """Starts the server, and waits until it answers; not for ever, since it may have restarted in a partition."""
        self.name, self.names = request["node_id"], request["node_ids"]
        ready = threading.Event()
        threading.Thread(target=self._await, args=(ready,), daemon=True).start()
        if not ready.wait(self.patience - _age()):
            log(f"The server does not answer yet: {type(self._reason).__name__}: {self._reason}")
        if os.environ.get("ROLES") == "yes":
            threading.Thread(target=self._tell_role, daemon=True).start()

    def _await(self, ready: threading.Event) -> None:
        try:
            self.start()
        except BaseException:
            traceback.print_exc()
            os._exit(1)
        while not ready.is_set():
            try:
                self.check()
                ready.set()
            except Exception as error:
                self._reason = error
                time.sleep(0.1)

    def _tell_role(self) -> None:
        role = None
        while True:
            try:
                last, role = role, "leader" if self.leads() else "follower"
                if role != last:
                    log(f"role={role}")
            except NotImplementedError:
                return log("This adapter does not tell which server leads: it has no method `leads`.")
            except Exception:
                pass  # The server does not answer now, as in a partition.
            time.sleep(0.1)

    def _answer(self, message: dict) -> None:
        request = message["body"]
        try:
            if not hasattr(self, request["type"]):
                raise Failure(10, f"the adapter has no method {request['type']}")
            fields = getattr(self, request["type"])(request)
            reply = {"type": request["type"] + "_ok", **(fields or {})}
        except Failure as error:
            reply = {"type": "error", "code": error.code, "text": str(error)}
        except Exception as error:
            if type(error).__module__ == "builtins" and not isinstance(error, OSError):  # A mistake in the adapter.
                traceback.print_exc()
            surely_not = isinstance(error, ConnectionRefusedError) or request["type"] in READS
            reply = {"type": "error", "code": 11 if surely_not else 13, "text": f"{type(error).__name__}: {error}"}
        reply["in_reply_to"] = request["msg_id"]
        with _output:
            print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)


def log(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


def _age() -> float:
    """The seconds since this process began: a busy machine takes some to start Python and to import a client library."""
    if "EDDY_ENV" in os.environ:
        return 0  # That takes no virtual time.
    with open("/proc/self/stat") as file:
        ticks = int(file.read().rpartition(")")[2].split()[19])
    return time.clock_gettime(time.CLOCK_BOOTTIME) - ticks / os.sysconf("SC_CLK_TCK")


_output = threading.Lock()
