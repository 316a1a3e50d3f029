"""The packages of fidelity.py. Debian's versions are those of Debian 12, whose interpreters run the tests."""

from dataclasses import dataclass, field

from fidelity_runners import PYTHON, GoTest, Libuv, Pytest, Regrtest, RubyTest, Runner, Tap, Tcltest

PYTEST = ["pytest==8.3.5", "iniconfig==2.1.0", "packaging==25.0", "pluggy==1.6.0"]
OTHER_HOST = "contacts or looks up another host"
EXHAUSTS = "exhausts a resource, such as file descriptors or the disk"
CHANGES_MACHINE = "changes the machine's clock or name"


@dataclass
class Package:
    name: str
    language: str
    runner: Runner
    # Each group runs in a simulation of its own. A group may be a pattern for files.
    groups: list[str]
    # The package's directory holds a Debian source package or a source distribution from PyPI.
    debian_source: str = ""
    sdist: str = ""
    # Debian's binary packages are unpacked into its subdirectory `root`, and wheels into `deps`.
    debian_binaries: list[str] = field(default_factory=list)
    wheels: list[str] = field(default_factory=list)
    # A shell command that builds the tests.
    build: str = ""
    # `{}` stands for the package's directory.
    variables: dict[str, str] = field(default_factory=dict)
    # The tests or groups that never run, by reason. That a test differs under Eddy is not a reason.
    left_out: dict[str, list[str]] = field(default_factory=dict)

    @property
    def version(self) -> str:
        return (self.debian_source or self.sdist or self.debian_binaries[0]).rpartition("=")[2]


def pypi(sdist: str, groups: list[str], wheels: list[str], left_out: dict[str, list[str]] | None = None) -> Package:
    return Package(
        sdist.partition("=")[0],
        "Python",
        Pytest(),
        groups,
        sdist=sdist,
        wheels=PYTEST + wheels,
        build=f"{PYTHON} -m compileall -qq -x ^./deps . || true",
        variables={"PYTHONPATH": "{}/src:{}:{}/deps"},
        left_out=left_out or {},
    )


def perl(name: str, source: str, groups: list[str], left_out: dict[str, list[str]] | None = None) -> Package:
    return Package(name, "Perl", Tap(), groups, debian_source=source, variables={"PERL5LIB": "{}/lib"}, left_out=left_out or {})


def go(name: str, binaries: list[str], paths: list[str], left_out: dict[str, list[str]] | None = None) -> Package:
    directories = [f"root/usr/share/gocode/src/{path}" for path in paths]
    build = ["export GO111MODULE=off GOPATH=$PWD/root/usr/share/gocode"]
    build += [f"go test -vet=off -c -o {directory}/tests ./{directory}" for directory in directories]
    return Package(name, "Go", GoTest(), directories, debian_binaries=binaries, build="; ".join(build), left_out=left_out or {})


CPYTHON_MODULES = """
    datetime epoll fcntl file fileio filecmp fork1 glob mmap openpty os pathlib poll popen posix posixpath pty queue
    sched select selectors shutil signal socket stat subprocess tempfile thread threadedtempfile threading
    threading_local threadsignals time wait4
    asyncio.test_futures asyncio.test_locks asyncio.test_queues asyncio.test_streams asyncio.test_subprocess
    asyncio.test_unix_events
""".split()
GO_DIRECTORIES = ["context", "io/ioutil", "os", "os/exec", "path/filepath", "sync", "time"]
TCL_FILES = "chan cmdAH event exec fCmd fileName fileSystem io ioCmd pid timer".split()
RUBY_FILES = [
    "ruby/test_dir.rb ruby/test_signal.rb",
    "ruby/test_thread.rb",
    "ruby/test_thread_cv.rb ruby/test_thread_queue.rb monitor/test_monitor.rb test_timeout.rb",
    "ruby/test_time.rb",
    "fileutils/test_fileutils.rb pathname/test_pathname.rb test_find.rb test_tempfile.rb test_tmpdir.rb",
    "test_open3.rb test_pty.rb",
    "socket/test_unix.rb socket/test_nonblock.rb",
]
PERL_DIRECTORIES = ["cpan/File-Temp", "dist/IO", "dist/Thread-Queue", "dist/Thread-Semaphore", "dist/Time-HiRes"]

PACKAGES = [
    Package(
        "cpython",
        "Python",
        Regrtest(),
        [f"test_{module}" for module in CPYTHON_MODULES],
        debian_binaries=["libpython3.11-testsuite=3.11.2-6+deb12u8", "libpython3.11-stdlib=3.11.2-6+deb12u8"],
        build=f"mv root/usr/lib/python3.11/test .; rm -r root; {PYTHON} -m compileall -q test/support test/libregrtest",
        variables={"PYTHONPATH": "{}"},
        left_out={
            OTHER_HOST: """
                testHostnameRes test_host_resolution test_host_resolution_bad_address test_getnameinfo test_idna
                testSockName test_getfqdn_filter_localhost *VSOCK* *Bluetooth* *QIPCRTR* *TIPC* *CANTest *ISOTP* *J1939* *RDS*
            """.split(),
            EXHAUSTS: ["test_above_fd_setsize", "test_no_leaking", "test_preexec_fork_failure", "LargeMmapTests"],
            CHANGES_MACHINE: ["test_clock_settime", "test_monotonic_settime", "test_sethostname"],
            "hangs natively, unless the tests are installed in /usr/lib": ["test_4_daemon_threads"],
        },
    ),
    pypi("filelock==3.18.0", ["tests/test_filelock.py"], ["pytest-mock==3.14.0"]),
    pypi(
        "watchdog==6.0.0",
        ["tests/test_emitter.py tests/test_inotify_buffer.py tests/test_inotify_c.py"],
        ["flaky==3.8.1", "PyYAML==6.0.2", "pytest-timeout==2.3.1"],
        {EXHAUSTS: ["tests/test_inotify_c.py::test_select_fd"]},
    ),
    pypi("ptyprocess==0.7.0", ["tests"], []),
    pypi(
        "trio==0.30.0",
        [
            "-ptrio._tests.pytest_plugin --skip-optional-imports " + " ".join(f"src/trio/{file}.py" for file in files.split())
            for files in [
                "_core/_tests/test_run _core/_tests/test_io _core/_tests/test_thread_cache _core/_tests/test_mock_clock",
                "_tests/test_threads _tests/test_sync _tests/test_signals _tests/test_timeouts _tests/test_channel",
                "_tests/test_subprocess _tests/test_unix_pipes _tests/test_file_io _tests/test_path",
            ]
        ],
        ["attrs==25.3.0", "idna==3.10", "outcome==1.3.0.post0", "sniffio==1.3.1", "sortedcontainers==2.4.0"],
    ),
    Package(
        "go",
        "Go",
        GoTest(),
        [f"src/{directory}" for directory in GO_DIRECTORIES],
        debian_binaries=["golang-1.19-src=1.19.8-2"],
        build="mv root/usr/share/go-1.19/src .; rm -r root; "
        + "; ".join(f"go test -vet=off -tags timetzdata -c -o src/{directory}/tests {directory}" for directory in GO_DIRECTORIES),
    ),
    go(
        "fsnotify",
        ["golang-github-fsnotify-fsnotify-dev=1.6.0-2", "golang-golang-x-sys-dev=0.3.0-1"],
        ["github.com/fsnotify/fsnotify"],
        {EXHAUSTS: ["TestClose", "TestInotifyOverflow", "TestWatchStress"]},
    ),
    go(
        "x-sync",
        ["golang-golang-x-sync-dev=0.1.0-1"],
        [f"golang.org/x/sync/{directory}" for directory in ["semaphore", "singleflight"]],
    ),
    Package("tcl", "Tcl", Tcltest(), TCL_FILES, debian_source="tcl8.6=8.6.13+dfsg-2", left_out={EXHAUSTS: ["io-34.21"]}),
    Package(
        "ruby",
        "Ruby",
        RubyTest(),
        [" ".join(f"test/{file}" for file in files.split()) for files in RUBY_FILES],
        debian_source="ruby3.1=3.1.2-7+deb12u1",
        left_out={EXHAUSTS: ["TestDir#test_glob_too_may_open_files", "TestDir#test_glob_gc_for_fd"]},
    ),
    Package(
        "perl",
        "Perl",
        Tap(),
        [f"{directory}/t/*.t" for directory in PERL_DIRECTORIES],
        debian_source="perl=5.36.0-7+deb12u3",
        left_out={OTHER_HOST: ["dist/IO/t/io_multihomed.t"]},
    ),
    perl("path-tiny", "libpath-tiny-perl=0.144-1", ["t/*.t"]),
    perl("ipc-run3", "libipc-run3-perl=0.048-3", ["t/*.t"]),
    Package(
        "libuv",
        "C",
        Libuv(),
        ["fs_", "pipe_|ipc_", "tcp_", "udp_", "spawn_|signal_|kill|fork_", "thread|timer|async|barrier|condvar|semaphore|poll"],
        debian_source="libuv1=1.44.2-1+deb12u1",
        debian_binaries=["libuv1-dev=1.44.2-1+deb12u1"],
        build="cc -w -D_GNU_SOURCE -Iinclude -Isrc -o tests test/test-*.c test/run-tests.c test/runner.c test/runner-unix.c"
        " test/echo-server.c test/blackhole-server.c root/usr/lib/*/libuv_a.a -lutil",
        variables={"UV_RUN_AS_ROOT": "1"},
        left_out={
            OTHER_HOST: """
                tcp_close_while_connecting tcp_connect_timeout udp_connect udp_connect6 udp_multicast_* udp_send_hang_loop
                threadpool_cancel_getaddrinfo threadpool_cancel_getnameinfo
            """.split(),
            EXHAUSTS: ["fs_event_error_reporting"],
        },
    ),
]
