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

# What runs the cluster: MAELSTROM=/path/to/maelstrom, else a `maelstrom` on PATH, else `eddy`.
MAELSTROM ?= $(shell command -v maelstrom 2>/dev/null)
RUNNER    = $(if $(MAELSTROM),$(MAELSTROM),$(EDDY))

SCRATCH   = .build
BUILD_DIR = $(SCRATCH)/release
NODE      = $(BUILD_DIR)/eddy-node
EDDY      = $(BUILD_DIR)/eddy

.DEFAULT_GOAL := help

include make/swift.mk

##@ Build and test

## build: eddy and eddy-node, fully optimized, in .build/release
.PHONY: build
build: | $(RELEASE_DIR)/checkouts
	@$(call release_programs,eddy eddy-node)

## build-node: only eddy-node, fully optimized
.PHONY: build-node
build-node: | $(RELEASE_DIR)/checkouts
	@$(call release_programs,eddy-node)

## build-quick: an optimized eddy-node and an unoptimized eddy, in .build/release
QUICK_PROGRAMS = eddy eddy-node
.PHONY: build-quick
build-quick: | $(QUICK_DIR)/checkouts
	@$(call quick_programs,$(QUICK_PROGRAMS))

## test: the short tests of every module and command; FILTER=REGEX selects tests by name, long ones too
FILTER =
.PHONY: test
test: test-build
	@$(if $(RUNS_LONG_TESTS),EDDY_LONG_TESTS=1) exec python3 Tester/Tests/Scripts/run.py $(SCRATCH)/tests.log \
	  -- $(quick_test) $(test_filter)

## test-long: the slow tests, campaigns of many seeds and tests with real servers; runs `make build` first
.PHONY: test-long
test-long: test-long-build
	@$(MAKE) --no-print-directory test-build EDDY_TESTS=all
	@$(LONG) exec python3 Tester/Tests/Scripts/run.py $(SCRATCH)/long-tests.log -- $(release_test) $(long_filter) \
	  -- $(quick_test) $(long_filter) $(RELEASE_TESTS:%=--skip '^%Tests[.]') $(RELEASE_TESTS:%=--skip '^%LongTests[.]')

## test-build: compiles the short tests, or the modules in EDDY_TESTS, without running them
OTHER_PROGRAMS =
.PHONY: test-build
test-build:
	@echo "Building the tests. The first build takes a while."
	@$(MAKE) --silent $(QUICK_DIR)/checkouts
	@$(quick_build) --product $(basename $(TEST_PROGRAM)) $(CHECK)
	@for program in $(TESTED_PROGRAMS) $(OTHER_PROGRAMS); do $(quick_build) --product $$program || exit; done

##@ Install

## manual: generates a man page for each command from the help
MANUAL = .build/manual
.PHONY: manual
manual: build
	@$(release_build) --product generate-manual
	@rm -rf $(MANUAL) && mkdir -p $(MANUAL)
	@for program in $(EDDY) $(NODE); do \
	  $(RELEASE_DIR)/release/generate-manual $$program --multi-page --output-directory $(MANUAL) || exit; done

## install: installs the programs, man pages, completions and Swift libraries under PREFIX (/usr/local); DESTDIR stages them
PREFIX  ?= /usr/local
DESTDIR ?=
PROGRAMS = eddy eddy-node
BIN      = $(DESTDIR)$(PREFIX)/bin
MAN      = $(DESTDIR)$(PREFIX)/share/man/man1
BASH     = $(DESTDIR)$(PREFIX)/share/bash-completion/completions
ZSH      = $(DESTDIR)$(PREFIX)/share/zsh/site-functions
FISH     = $(DESTDIR)$(PREFIX)/share/fish/vendor_completions.d
# The source on which the packages of `eddy new --language swift` depend.
LIBRARY  = $(patsubst ~/%,$(HOME)/%,$(DESTDIR)$(PREFIX))/share/eddy-swift
LIBRARY_FILES = Package.swift LICENSE Sources Benchmarks/LoopBenchmark docs/guides/swift-nodes.md \
  docs/reference/workloads.md
.PHONY: install
install: manual
	install -d $(BIN) $(MAN) $(BASH) $(ZSH) $(FISH)
	install -m 755 $(EDDY) $(NODE) $(BIN)
	install -m 644 $(MANUAL)/*.1 $(MAN)
	rm -rf "$(LIBRARY)" && install -d "$(LIBRARY)"
	@cp -R --parents $(LIBRARY_FILES) "$(LIBRARY)" && chmod -R a+rX "$(LIBRARY)"
	@for program in $(PROGRAMS); do \
	  $(BIN)/$$program --generate-completion-script bash > $(BASH)/$$program && \
	  $(BIN)/$$program --generate-completion-script zsh > $(ZSH)/_$$program && \
	  $(BIN)/$$program --generate-completion-script fish > $(FISH)/$$program.fish || exit; done

## uninstall: removes what install has installed
.PHONY: uninstall
uninstall:
	@rm -rf "$(LIBRARY)"
	@for program in $(PROGRAMS); do \
	  rm -f $(BIN)/$$program $(MAN)/$$program.1 $(MAN)/$$program.*.1 $(BASH)/$$program $(ZSH)/_$$program \
	    $(FISH)/$$program.fish; done

## package: a .deb and a .tar.xz in .build/package, for machines without Swift
PACKAGE = .build/package
.PHONY: package
package: build
	sh make/package.sh "$(PACKAGE)" "$(MAKE)"

##@ Run the challenges

# What a challenge builds. It keeps an optimized eddy up to date, but does not wait for the first optimized build.
OPTIMIZING_GOALS = maelstrom-all build test-long test-long-build convergence search-figures docs manual install package
ifneq ($(filter $(OPTIMIZING_GOALS),$(MAKECMDGOALS)),)
  CHALLENGE_BUILD = build
  BUILD_NOTE      = eddy-node and eddy. The first build takes a while.
else ifneq ($(MAELSTROM),)
  CHALLENGE_BUILD = $(if $(wildcard $(RELEASE_DIR)/release/eddy-node)$(filter build-node,$(MAKECMDGOALS)),build-node,build-quick)
  QUICK_PROGRAMS  = $(if $(filter build-quick,$(MAKECMDGOALS)),eddy) eddy-node
  BUILD_NOTE      = eddy-node. The first build takes a while.
else ifneq ($(shell $(EDDY) --version 2>/dev/null | grep -v 'not optimized'),)
  CHALLENGE_BUILD = build
  BUILD_NOTE      = eddy-node and eddy. That takes seconds if the sources have not changed.
else
  CHALLENGE_BUILD = build-quick
  BUILD_NOTE      = eddy-node, and eddy without optimization. The first build takes a while.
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

## maelstrom-kafka-5c: the log on two nodes with few messages, which is the run of 5b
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

##
## Set NODES, RATE, LATENCY, TIME, NEMESIS, TOPOLOGY, FLAGS or NODE_FLAGS to change a run (NEMESIS= for no faults),
## and MAELSTROM=/path/to/maelstrom to have Maelstrom run it.

##@ Help

## help: this list
.PHONY: help
help:
	@sed -n -e 's/^##@ \(.*\)/\n\1/p' -e 's/^## \([^ ]*\): /  \1\t/p' -e 's/^## /  /p' -e 's/^##$$//p' $(MAKEFILE_LIST) | \
	  tail -n +2 | expand -t 30

include make/checks.mk make/docs.mk make/campaigns.mk make/benchmarks.mk
