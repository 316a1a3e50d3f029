# Eddy: `make help` lists what can be made.

# The options of a run. Any of them can be set on the command line, as in
# `make maelstrom-broadcast NODES=9 RATE=50 LATENCY=20 NEMESIS=partition`, and to nothing, as in
# `make maelstrom-broadcast-3c NEMESIS=`.
NODES     =
RATE      =
LATENCY   =
TIME      =
NEMESIS   =
TOPOLOGY  =
# Further flags for the test, and for the node.
FLAGS     =
NODE_FLAGS =

WORKLOADS = echo unique-ids broadcast g-set g-counter pn-counter kafka txn-rw-register lin-kv txn-list-append

# Changing the compiler's flags recompiles everything, so each kind of build has a separate directory:
#   .build        the programs, fully optimized
#   .build/quick  an unoptimized eddy, for the first challenge
#   .build/tests  the tests and the optimized modules that they test, and eddy-node for the first challenge
SCRATCH   = .build
BUILD_DIR = $(SCRATCH)/release
NODE      = $(BUILD_DIR)/eddy-node
EDDY      = $(BUILD_DIR)/eddy

RELEASE = -c release --scratch-path $(SCRATCH)
QUICK   = -c release --scratch-path $(SCRATCH)/quick -debug-info-format none -Xswiftc -Onone
TESTS   = -c release --scratch-path "$(abspath $(SCRATCH))/tests" -debug-info-format none -Xswiftc -enable-testing

# What runs the cluster: MAELSTROM=/path/to/maelstrom, else a `maelstrom` on PATH, else `eddy`.
MAELSTROM ?= $(shell command -v maelstrom 2>/dev/null)
RUNNER    = $(if $(MAELSTROM),$(MAELSTROM),$(EDDY))

.DEFAULT_GOAL := help

# On a terminal, Swift's progress takes one line. Elsewhere it would take hundreds.
swift_build = swift build $$([ -t 1 ] || echo --quiet)

# $(call program,PRODUCT[,FLAGS]) builds a program with the runtimes of Swift and C++ linked in. Loading them as shared
# libraries would take a fifth of a small program's start. The linker uses the archive that it finds in CXX_RUNTIME.
#
# Eddy uses only the C parser of Yams. The only product of Yams also has the Swift module, which would bring in Foundation
# and 40 MB of Unicode data. CCC_OVERRIDE_OPTIONS makes clang leave that module out of the link, and
# .ci/check-programs checks that it did.
CXX_RUNTIME = $(SCRATCH)/c++
program = CCC_OVERRIDE_OPTIONS='\# s/^.*.Yams[.]build..*[.]o//' EDDY_STATIC_RUNTIME=$(CXX_RUNTIME) \
  $(swift_build) $(or $(2),$(RELEASE)) --product $(1)

$(CXX_RUNTIME)/libstdc++.a:
	@mkdir -p $(@D) && ln -sf "$$($(CC) -print-file-name=libstdc++.a)" $@

# SwiftPM would print twenty lines per build directory while it fetches the dependencies.
%/checkouts:
	@output=$$(swift package --scratch-path $* resolve 2>&1) || { echo "$$output" >&2; rm -rf $@; exit 1; }

## build: eddy and eddy-node, fully optimized, in .build/release
.PHONY: build
build: $(CXX_RUNTIME)/libstdc++.a | $(SCRATCH)/checkouts
	@$(call program,eddy)
	@$(call program,eddy-node)

## build-node: only eddy-node, fully optimized
.PHONY: build-node
build-node: $(CXX_RUNTIME)/libstdc++.a | $(SCRATCH)/checkouts
	@$(call program,eddy-node)

# Two kinds of build run concurrently, because the daemon's modules compile one after another. The daemon is built in the
# directory of the tests, so that a following `make test` does not compile its modules again.
## build-quick: an optimized eddy-node and an unoptimized eddy, in .build/release
.PHONY: build-quick
build-quick: $(CXX_RUNTIME)/libstdc++.a | $(SCRATCH)/tests/checkouts $(SCRATCH)/quick/checkouts
	@$(call program,eddy,$(QUICK)) --quiet & eddy=$$!; \
	  $(call program,eddy-node,$(TESTS)) || { kill $$eddy; exit 1; }; wait $$eddy
	@mkdir -p $(SCRATCH)/release
	@cp -f $(SCRATCH)/quick/release/eddy $(SCRATCH)/tests/release/eddy-node $(SCRATCH)/release

## build-times: the CPU time per module of `make build` in an empty directory; TARGET=test-build for the tests
.PHONY: build-times
build-times:
	@rm -rf $(SCRATCH)/times
	@python3 Benchmarks/build_times.py $(MAKE) --no-print-directory $(or $(TARGET),build) SCRATCH=$(SCRATCH)/times
	@rm -rf $(SCRATCH)/times

## test: all tests, or the tests whose names match the regular expression FILTER; the log is .build/tests.log
FILTER =
.PHONY: test
test: test-build
	@exec python3 Tests/run.py --log $(SCRATCH)/tests.log $(if $(value FILTER),--filter='$(subst ','\'',$(value FILTER))') -- $(run_tests)

# EDDY_TEST_BUILD leaves the modules unoptimized in which tests spend little time; see Package.swift.
build_tests = EDDY_TEST_BUILD=1 $(swift_build) $(TESTS) --build-tests
run_tests   = env EDDY_TEST_BUILD=1 swift test $(TESTS) --skip-build

## test-build: compiles the tests, and all that they test
.PHONY: test-build
test-build:
	@echo "Building the tests. The first build takes about 4 minutes on two cores."
	@$(MAKE) --silent $(SCRATCH)/tests/checkouts
	@$(build_tests) $(CHECK)

## examples: builds and tests the packages in Examples/, and a copy of one package outside the repository
EXAMPLES = Bank Greeter Lock Register Tickets
.PHONY: examples
examples:
	@for example in $(EXAMPLES); do $(call test_package,Examples/$$example) || exit; done
	@# A package of somebody else, elsewhere, that depends on Eddy by its path.
	@elsewhere=$$(mktemp -d) && trap 'rm -rf "$$elsewhere"' EXIT && cp -r Examples/Lock "$$elsewhere/" && \
	  rm -rf "$$elsewhere/Lock/.build" && \
	  sed -i 's|path: "../.."|path: "$(CURDIR)"|' "$$elsewhere/Lock/Package.swift" && \
	  $(call test_package,"$$elsewhere/Lock")
	@$(forget_plan)

# Tests a package. All packages share the build of Eddy that `make test` has made.
test_package = echo "== "$(1) && $(forget_plan) && $(build_tests) --package-path $(1) && \
  python3 Tests/run.py --log $(SCRATCH)/examples.log --filter . -- $(run_tests) --package-path $(1)

# The build plan of the last package would be taken for the plan of the next. What is compiled stays.
forget_plan = rm -f $(addprefix $(SCRATCH)/tests/,release.yaml workspace-state.json */release/description.json)

## docs: builds the API reference of the Swift libraries, into .build/plugins/Swift-DocC; a warning is an error
DOCUMENTED = Eddy EddyNode EddyWire EddyTiming EddyDaemon EddyRaft EddyWorkloads EddySimulation EddySimulationTesting EddyWorkbench \
  EddyRun EddyCheckers EddyVerdicts EddyLinearizability EddyTransactions EddyJudges EddyHistory EddyNetwork EddyProcessCluster EddyDiagnosis EddyReport EddyStore
.PHONY: docs
docs:
	EDDY_DOCS=1 swift package generate-documentation $(addprefix --target ,$(DOCUMENTED)) \
	  --enable-experimental-combined-documentation --warnings-as-errors

## manual: generates a man page for each command from the help
MANUAL = .build/manual
.PHONY: manual
manual: build
	$(call program,generate-manual)
	@rm -rf $(MANUAL) && mkdir -p $(MANUAL)
	@for program in $(EDDY) $(NODE); do \
	  $(BUILD_DIR)/generate-manual $$program --multi-page --output-directory $(MANUAL) || exit; done

## install: installs the programs, man pages and shell completions under PREFIX (/usr/local); DESTDIR stages them
PREFIX  ?= /usr/local
DESTDIR ?=
PROGRAMS = eddy eddy-node
BIN      = $(DESTDIR)$(PREFIX)/bin
MAN      = $(DESTDIR)$(PREFIX)/share/man/man1
BASH     = $(DESTDIR)$(PREFIX)/share/bash-completion/completions
ZSH      = $(DESTDIR)$(PREFIX)/share/zsh/site-functions
FISH     = $(DESTDIR)$(PREFIX)/share/fish/vendor_completions.d
.PHONY: install
install: manual
	install -d $(BIN) $(MAN) $(BASH) $(ZSH) $(FISH)
	install -m 755 $(EDDY) $(NODE) $(BIN)
	install -m 644 $(MANUAL)/*.1 $(MAN)
	@for program in $(PROGRAMS); do \
	  $(BIN)/$$program --generate-completion-script bash > $(BASH)/$$program && \
	  $(BIN)/$$program --generate-completion-script zsh > $(ZSH)/_$$program && \
	  $(BIN)/$$program --generate-completion-script fish > $(FISH)/$$program.fish || exit; done

## uninstall: removes what install has installed
.PHONY: uninstall
uninstall:
	@for program in $(PROGRAMS); do \
	  rm -f $(BIN)/$$program $(MAN)/$$program.1 $(MAN)/$$program.*.1 $(BASH)/$$program $(ZSH)/_$$program \
	    $(FISH)/$$program.fish; done

## package: a .deb and a .tar.xz in .build/package, for Debian 12, Ubuntu 22.04 and later, without Swift
PACKAGE = .build/package
.PHONY: package
package: build
	sh Sources/Programs/package.sh "$(PACKAGE)" "$(MAKE)"

## page-tests: tests the scripts of the HTML reports in Node.js, and in headless Chromium if it is installed
.PHONY: page-tests
page-tests:
	node --test Tests/PageTests/*.test.mjs

## workflow-tests: checks the GitHub Action and the CI workflows, and runs their shell steps; needs .ci/install-tools
.PHONY: workflow-tests
workflow-tests: build
	PATH="$(CURDIR)/.build/release:$$PATH" .build/python/bin/python3 Tests/Workflows/run.py

## image-tests: tests eddy image sync with Buildah, Skopeo and a registry on loopback; needs .ci/install-tools and root
.PHONY: image-tests
image-tests: build
	PATH="$(CURDIR)/.build/release:$$PATH" python3 Tests/ImageSync/run.py

## page-figures: measures a run's HTML report in headless Chromium, into Benchmarks/Results/page.md
.PHONY: page-figures
page-figures: build
	node Benchmarks/page.mjs

## page-walks: regenerates the screenshots of the HTML report in docs/images
.PHONY: page-walks
page-walks: build
	node Tests/PageTests/walks.mjs

## transcripts: regenerates the golden files; read the diff before you commit it
.PHONY: transcripts
transcripts: test-build
	UPDATE_TRANSCRIPTS=1 $(run_tests) --filter Transcript

## tutorial: runs the Maelstrom and Raft tutorials and compares the output; UPDATE=--update rewrites the quoted output
.PHONY: tutorial
tutorial: build
	PATH="$(CURDIR)/.build/release:$$PATH" python3 Tests/Documents/tutorial.py $(UPDATE)
	PATH="$(CURDIR)/.build/release:$$PATH" python3 Tests/Documents/raft_tutorial.py $(UPDATE)

## doc-tests: runs the commands of the other documents, or of DOCUMENTS, and checks exit codes and quoted output
.PHONY: doc-tests
doc-tests: build
	PATH="$(CURDIR)/.build/release:$$PATH" python3 Tests/Documents/reference.py
	PATH="$(CURDIR)/.build/release:$$PATH" python3 Tests/Documents/commands.py $(DOCUMENTS)

## reference: regenerates docs/reference/cli.md from the help
.PHONY: reference
reference: build
	PATH="$(CURDIR)/.build/release:$$PATH" python3 Tests/Documents/reference.py --update

## diagrams: regenerates the Lamport diagrams in docs/images
.PHONY: diagrams
diagrams: build
	PATH="$(CURDIR)/.build/release:$$PATH" Tests/Documents/diagrams.sh

## simulate: ten thousand swarm seeds of every workload; with SIMULATE_FLAGS=--no-heal, faults are never healed
SEEDS = 1..10000
.PHONY: simulate
simulate: build
	@for workload in $(WORKLOADS); do echo "$$workload:"; \
	  $(EDDY) simulate -w $$workload --swarm --seeds $(SEEDS) $(SIMULATE_FLAGS) || exit; done

## search-figures: counts the runs needed to find planted bugs, races and bugs in real servers, into Benchmarks/Results/search.md
.PHONY: search-figures
search-figures: test-build
	SEARCH_FIGURES=$(CURDIR)/Benchmarks/Results/search.md $(run_tests) --filter runsUntilABugIsFound
	python3 Benchmarks/races.py
	python3 Benchmarks/servers.py

## disk-figures: tests real servers under power loss and disk faults, into Examples/Servers/README.md; COLUMN=verify selects a column
.PHONY: disk-figures
disk-figures: build
	python3 Benchmarks/disks.py --columns '$(or $(COLUMN),.*)' '$(SERVER)'

## convergence: checks that all nodes converge after the last fault, with CONVERGENCE_SEEDS seeds
CONVERGENCE_SEEDS = 1000
.PHONY: convergence
convergence: test-build
	CONVERGENCE_SEEDS=$(CONVERGENCE_SEEDS) $(run_tests) --filter ConvergenceTests

## linearizability: compares the checker with the definition, for all histories of LINEARIZABILITY_OPERATIONS, in parts
LINEARIZABILITY_OPERATIONS = 5
LINEARIZABILITY_PARTS      = 1
.PHONY: linearizability
linearizability: test-build
	@for part in $$(seq $(LINEARIZABILITY_PARTS)); do \
	  EDDY_EXHAUSTIVE=$(LINEARIZABILITY_OPERATIONS) EDDY_EXHAUSTIVE_PART=$$part/$(LINEARIZABILITY_PARTS) \
	  $(run_tests) --filter everyLongerTraceIsJudgedAsTheDefinitionHasIt || exit; done

## raft-campaign: RAFT_SEEDS seeds of random faults for the Raft engine
RAFT_SEEDS = 0..1999
.PHONY: raft-campaign
raft-campaign: test-build
	RAFT_SEEDS=$(RAFT_SEEDS) $(run_tests) --filter theSeedsThatAreAskedFor

## raft-mistakes: plants known Raft bugs, and reports how many seeds find each bug
.PHONY: raft-mistakes
raft-mistakes:
	Tests/RaftTests/mistakes.py

## raft-lab-tests: checks that the Raft lab finds each planted bug, and that correct nodes pass its schedules
.PHONY: raft-lab-tests
raft-lab-tests: build
	PATH="$(CURDIR)/.build/release:$$PATH" python3 Tests/RaftLab/run.py

## raft-lab-figures: measures how often the Raft lab finds each planted bug, into Benchmarks/Results/raft-lab.md
.PHONY: raft-lab-figures
raft-lab-figures: build
	PATH="$(CURDIR)/.build/release:$$PATH" python3 Benchmarks/raft_lab.py

FUZZ_BUILD   = .build/fuzz
## fuzz-build: the fuzzers, with the address sanitizer
.PHONY: fuzz-build
fuzz-build:
	swift build -c release --package-path Fuzz --scratch-path $(FUZZ_BUILD) -Xswiftc -sanitize=fuzzer,address

## fuzz: fuzzes the codec, the disk files, the nodes' input and the clients' replies, for FUZZ_SECONDS each
FUZZ_SECONDS = 60
.PHONY: fuzz
fuzz: fuzz-build
	@mkdir -p $(FUZZ_BUILD)/found/codec $(FUZZ_BUILD)/found/storage $(FUZZ_BUILD)/found/node $(FUZZ_BUILD)/found/run
	$(call fuzz,Codec,codec)
	$(call fuzz,Storage,storage)
	$(call fuzz,Node,node)
	$(call fuzz,Run,run)

# New inputs go to the first directory; an input that fails is written beside it.
define fuzz
$(SANITIZED) $(FUZZ_BUILD)/release/Fuzz$(1) -max_total_time=$(FUZZ_SECONDS) -timeout=20 -max_len=4096 \
  -verbosity=0 -print_final_stats=1 -dict=Fuzz/protocol.dict -artifact_prefix=$(FUZZ_BUILD)/found/ \
  $(FUZZ_BUILD)/found/$(2) Fuzz/Corpus/$(2)
endef

# Without symbols: looking them up in a static runtime takes more memory than most machines have.
SANITIZED = ASAN_OPTIONS=symbolize=0 SWIFT_BACKTRACE=symbolicate=off

# Leaks are not looked for: a program that exits over a bad argument frees nothing. Crashes, which some tests
# provoke, are not symbolicated: that does not end.
## asan: all tests, and all programs that they start, under the address sanitizer
.PHONY: asan
asan:
	ASAN_OPTIONS=symbolize=0:detect_leaks=0 SWIFT_BACKTRACE=enable=no swift test --sanitize address --scratch-path .build/asan

## bench: measures the daemon, the event loop and eddy, into Benchmarks/Results/bench.md
.PHONY: bench
bench: build
	$(call program,LoopBenchmark)
	python3 Benchmarks/bench.py

## budget: counts the instructions and allocations of a message and of simulated operations, and compares them with Benchmarks/budget.json
.PHONY: budget
budget: build
	$(call program,LoopBenchmark)
	python3 Benchmarks/budget.py $(if $(UPDATE_BUDGET),--update)

## checkers: measures the checkers on long histories, into Benchmarks/Results/checkers.md
.PHONY: checkers
checkers: build
	$(call program,CheckerBenchmark)
	python3 Benchmarks/checkers.py

## soak: puts the daemons of every workload under three kinds of load for SOAK_SECONDS each, and checks that memory stays flat
SOAK_SECONDS = 3600
.PHONY: soak
soak: build
	python3 Benchmarks/soak.py --seconds $(SOAK_SECONDS)

## frontier: plots broadcast's messages per operation against its latency, into Benchmarks/Results/frontier.svg
.PHONY: frontier
frontier: build
	python3 Benchmarks/frontier.py

## scale: measures broadcast with more nodes and more operations, into Benchmarks/Results/scale.md
.PHONY: scale
scale: build
	python3 Benchmarks/scale.py

## programs: measures programs in many languages in virtual time, into Benchmarks/Results/programs.md
.PHONY: programs
programs: build
	-$(MAKE) -k -C Examples/Nodes
	python3 Benchmarks/programs.py

## ext4: compares the disk model with real ext4 after a power loss, into Benchmarks/Results/ext4.md; needs root
.PHONY: ext4
ext4: build
	python3 Benchmarks/ext4.py

## figures: measures messages and latencies of each workload in virtual time, into Benchmarks/Results/simulated.md
.PHONY: figures
figures: build
	python3 Benchmarks/figures.py

## lint: Swift's formatter, and the linters of the other languages for the files that are not in .ci/unlinted-files
.PHONY: lint
lint:
	swift format lint --strict --recursive --parallel Package.swift Sources Tests Examples Benchmarks Fuzz
	.ci/lint

## api: checks that the libraries still offer the public declarations of earlier versions
.PHONY: api
api: build
	@$(swift_build) $(RELEASE) --target EddyWorkbench
	@$(swift_build) $(RELEASE) --target EddySimulationTesting
	@$(swift_build) $(RELEASE) --target Eddy
	python3 .ci/api.py $(BUILD_DIR)

# What a challenge builds. It keeps an optimized eddy up to date, but does not wait for the first optimized build.
ifneq ($(filter maelstrom-all build manual install package,$(MAKECMDGOALS)),)
  CHALLENGE_BUILD = build
  BUILD_NOTE      = eddy-node and eddy. The first build takes about 4 minutes on two cores.
else ifneq ($(MAELSTROM),)
  CHALLENGE_BUILD = build-node
  BUILD_NOTE      = eddy-node. The first build takes about a minute on two cores.
else ifneq ($(shell $(EDDY) --version 2>/dev/null | grep -v 'not optimized'),)
  CHALLENGE_BUILD = build
  BUILD_NOTE      = eddy-node and eddy. That takes seconds if the sources have not changed.
else
  CHALLENGE_BUILD = build-quick
  BUILD_NOTE      = eddy-node, and eddy without optimization. The first build takes about 2 minutes on two cores.
endif

# What every challenge prints first: what is built, and what runs the cluster.
.PHONY: runner
runner:
	@echo "Building $(BUILD_NOTE)"
	@echo "run by $(RUNNER)"

# $(call option,FLAG,VARIABLE,VALUE) is the flag with the variable's value if it is set, even to
# nothing, else with the challenge's own.
option = $(addprefix $(1) ,$(if $(filter file,$(origin $(2))),$(3),$($(2))))

# $(call challenge,WORKLOAD,NODES,RATE,LATENCY,TIME,NEMESIS,NODE FLAGS,TEST FLAGS)
# runs one challenge with its flags unless others are given. An empty flag is left to the runner.
define challenge
$(RUNNER) test -w $(1) --bin $(NODE) $(call option,--node-count,NODES,$(2)) $(call option,--rate,RATE,$(3)) \
  $(call option,--latency,LATENCY,$(4)) $(call option,--time-limit,TIME,$(5)) \
  $(call option,--nemesis,NEMESIS,$(6)) $(addprefix --topology ,$(TOPOLOGY)) $(8) $(FLAGS) \
  -- $(1) $(7) $(NODE_FLAGS)
endef

## maelstrom-echo: challenge 1, one node that echoes
.PHONY: maelstrom-echo
maelstrom-echo: runner $(CHALLENGE_BUILD)
	$(call challenge,echo,1,,,10)

## maelstrom-unique-ids: challenge 2, unique IDs under partitions
.PHONY: maelstrom-unique-ids
maelstrom-unique-ids: runner $(CHALLENGE_BUILD)
	$(call challenge,unique-ids,3,1000,,30,partition,,--availability total)

## maelstrom-broadcast: 25 nodes, 100 operations per second, 100 ms between nodes, 20 s
.PHONY: maelstrom-broadcast
maelstrom-broadcast: runner $(CHALLENGE_BUILD)
	$(call challenge,broadcast,25,100,100,20)

## maelstrom-broadcast-3a: one node
.PHONY: maelstrom-broadcast-3a
maelstrom-broadcast-3a: runner $(CHALLENGE_BUILD)
	$(call challenge,broadcast,1,10,,20)

## maelstrom-broadcast-3b: five nodes
.PHONY: maelstrom-broadcast-3b
maelstrom-broadcast-3b: runner $(CHALLENGE_BUILD)
	$(call challenge,broadcast,5,10,,20)

## maelstrom-broadcast-3c: five nodes under partitions
.PHONY: maelstrom-broadcast-3c
maelstrom-broadcast-3c: runner $(CHALLENGE_BUILD)
	$(call challenge,broadcast,5,10,,20,partition)

## maelstrom-broadcast-3d: 25 nodes, median below 400 ms, longest below 600 ms
.PHONY: maelstrom-broadcast-3d
maelstrom-broadcast-3d: runner $(CHALLENGE_BUILD)
	$(call challenge,broadcast,25,100,100,20)

## maelstrom-broadcast-3e: 25 nodes, fewer messages; median below 1 s, longest below 2 s
.PHONY: maelstrom-broadcast-3e
maelstrom-broadcast-3e: runner $(CHALLENGE_BUILD)
	$(call challenge,broadcast,25,100,100,20,,--window 1550)

## maelstrom-g-set: a grow-only set, five nodes under partitions
.PHONY: maelstrom-g-set
maelstrom-g-set: runner $(CHALLENGE_BUILD)
	$(call challenge,g-set,5,100,100,20,partition)

## maelstrom-g-counter: challenge 4, a grow-only counter, under partitions
.PHONY: maelstrom-g-counter
maelstrom-g-counter: runner $(CHALLENGE_BUILD)
	$(call challenge,g-counter,3,100,,20,partition)

## maelstrom-pn-counter: a counter with increments and decrements, under partitions
.PHONY: maelstrom-pn-counter
maelstrom-pn-counter: runner $(CHALLENGE_BUILD)
	$(call challenge,pn-counter,3,100,,20,partition)

## maelstrom-kafka-5a: the log on one node
.PHONY: maelstrom-kafka-5a
maelstrom-kafka-5a: runner $(CHALLENGE_BUILD)
	$(call challenge,kafka,1,1000,,20,,,--concurrency 2n)

## maelstrom-kafka-5b: the log on two nodes
.PHONY: maelstrom-kafka-5b
maelstrom-kafka-5b: runner $(CHALLENGE_BUILD)
	$(call challenge,kafka,2,1000,,20,,,--concurrency 2n)

## maelstrom-kafka-5c: the log on two nodes, below 0.5 messages per operation
.PHONY: maelstrom-kafka-5c
maelstrom-kafka-5c: maelstrom-kafka-5b

## maelstrom-txn-6a: transactions on one node
.PHONY: maelstrom-txn-6a
maelstrom-txn-6a: runner $(CHALLENGE_BUILD)
	$(call challenge,txn-rw-register,1,1000,,20,,,--concurrency 2n --consistency-models read-uncommitted --availability total)

## maelstrom-txn-6b: transactions on two nodes, first without and then under partitions
.PHONY: maelstrom-txn-6b
maelstrom-txn-6b: maelstrom-txn-6b-healthy maelstrom-txn-6b-partition

## maelstrom-txn-6b-healthy: read uncommitted, without faults
.PHONY: maelstrom-txn-6b-healthy
maelstrom-txn-6b-healthy: runner $(CHALLENGE_BUILD)
	$(call challenge,txn-rw-register,2,1000,,20,,,--concurrency 2n --consistency-models read-uncommitted)

## maelstrom-txn-6b-partition: read uncommitted, total availability under partitions
.PHONY: maelstrom-txn-6b-partition
maelstrom-txn-6b-partition: runner $(CHALLENGE_BUILD)
	$(call challenge,txn-rw-register,2,1000,,20,partition,,--concurrency 2n --consistency-models read-uncommitted --availability total)

## maelstrom-txn-6c: read committed, total availability under partitions
.PHONY: maelstrom-txn-6c
maelstrom-txn-6c: runner $(CHALLENGE_BUILD)
	$(call challenge,txn-rw-register,2,1000,,20,partition,,--concurrency 2n --consistency-models read-committed --availability total)

## maelstrom-lin-kv: the linearizable key-value store of Maelstrom's Raft guide, under partitions
.PHONY: maelstrom-lin-kv
maelstrom-lin-kv: runner $(CHALLENGE_BUILD)
	$(call challenge,lin-kv,3,30,,60,partition,,--concurrency 4n)

## maelstrom-txn-list-append: strict serializable transactions on lists, under partitions
.PHONY: maelstrom-txn-list-append
maelstrom-txn-list-append: runner $(CHALLENGE_BUILD)
	$(call challenge,txn-list-append,3,100,,30,partition,,--concurrency 4n)

# Every run of the challenges: what each asks for, and for 6b two.
CHALLENGES = echo unique-ids broadcast-3a broadcast-3b broadcast-3c broadcast-3d broadcast-3e g-counter \
  kafka-5a kafka-5b kafka-5c txn-6a txn-6b-healthy txn-6b-partition txn-6c lin-kv txn-list-append g-set pn-counter

## maelstrom-all: all challenges and workloads, and a table of their results beside the limits
.PHONY: maelstrom-all
maelstrom-all: runner build
	@rm -rf store/challenges && mkdir -p store/challenges
	@for challenge in $(CHALLENGES); do \
	  rm -f store/latest; $(MAKE) --no-print-directory maelstrom-$$challenge; \
	  run=$$(readlink -e store/latest) && ln -s "$$run" store/challenges/$$challenge; done; true
	@$(EDDY) challenges

## help: this list
.PHONY: help
help:
	@sed -n 's/^## \([^:]*\): \(.*\)/  \1\t\2/p' $(MAKEFILE_LIST) | expand -t 30
	@echo
	@echo "  Set NODES, RATE, LATENCY, TIME, NEMESIS, TOPOLOGY, FLAGS or NODE_FLAGS to change a run (NEMESIS="
	@echo "  for none), and MAELSTROM=/path/to/maelstrom to have Maelstrom run it."
