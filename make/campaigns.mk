##@ For maintainers: campaigns and fuzzers

WORKLOADS = echo unique-ids broadcast g-set g-counter pn-counter kafka txn-rw-register lin-kv txn-list-append

## test-long-build: compiles the tests that run with the release build
.PHONY: test-long-build
test-long-build: build
	@$(release_build) --product $(basename $(TEST_PROGRAM))

## simulate: ten thousand swarm seeds of every workload; with SIMULATE_FLAGS=--no-heal, faults are never healed
SEEDS = 1..10000
.PHONY: simulate
simulate: build
	@for workload in $(WORKLOADS); do echo "$$workload:"; \
	  $(EDDY) simulate -w $$workload --swarm --seeds $(SEEDS) $(SIMULATE_FLAGS) || exit; done

## convergence: checks that all nodes converge after the last fault, with CONVERGENCE_SEEDS seeds
CONVERGENCE_SEEDS = 1000
.PHONY: convergence
convergence: test-long-build
	CONVERGENCE_SEEDS=$(CONVERGENCE_SEEDS) $(release_test) --filter ConvergenceTests

## linearizability: compares the checker with the definition, for all histories of LINEARIZABILITY_OPERATIONS, in parts
LINEARIZABILITY_OPERATIONS = 5
LINEARIZABILITY_PARTS      = 1
# This test needs a checker that is both optimized and testable, which neither of the two usual builds has.
EXHAUSTIVE = $(SCRATCH)/exhaustive
.PHONY: linearizability
linearizability: | $(EXHAUSTIVE)/checkouts
	@EDDY_TESTS=CheckersTests make/swift-build -c release --package-path Tester --scratch-path "$(abspath $(EXHAUSTIVE))" \
	  -Xswiftc -enable-testing --product $(basename $(TEST_PROGRAM))
	@for part in $$(seq $(LINEARIZABILITY_PARTS)); do \
	  EDDY_EXHAUSTIVE=$(LINEARIZABILITY_OPERATIONS) EDDY_EXHAUSTIVE_PART=$$part/$(LINEARIZABILITY_PARTS) \
	  $(EXHAUSTIVE)/release/$(TEST_PROGRAM) --testing-library swift-testing \
	  --filter everyLongerTraceIsJudgedAsTheDefinitionHasIt || exit; done

## raft-campaign: RAFT_SEEDS seeds of random faults for the Raft engine
RAFT_SEEDS = 0..1999
.PHONY: raft-campaign
raft-campaign: test-build
	RAFT_SEEDS=$(RAFT_SEEDS) $(quick_test) --filter theSeedsThatAreAskedFor

## raft-mistakes: plants known Raft bugs, and reports how many seeds find each bug
.PHONY: raft-mistakes
raft-mistakes:
	$(LONG) Tests/RaftTests/mistakes.py

## soak: puts the daemons of every workload under three kinds of load for SOAK_SECONDS each, and checks that memory stays flat
SOAK_SECONDS = 3600
.PHONY: soak
soak: build
	python3 Benchmarks/soak.py --seconds $(SOAK_SECONDS)

FUZZ_BUILD = .build/fuzz
FUZZ_FLAGS =
fuzz_build = make/swift-build -c release --package-path Tester/Fuzz --scratch-path "$(abspath $(FUZZ_BUILD))" \
  -Xswiftc -sanitize=fuzzer,address $(FUZZ_FLAGS)
## fuzz-build: the fuzzers, with the address sanitizer
.PHONY: fuzz-build
fuzz-build:
	$(fuzz_build)

# FuzzRun needs most of Eddy's modules, and tries only a few inputs per second, so coverage cannot guide a short run.
## fuzz-build-quick: the fuzzers without optimization; FuzzRun links the uninstrumented modules of `make test`
.PHONY: fuzz-build-quick
fuzz-build-quick:
	@for fuzzer in FuzzCodec FuzzStorage FuzzNode; do \
	  $(fuzz_build) $(addprefix -Xswiftc ,-Onone $(NO_SELF_CHECKS)) -debug-info-format none --product $$fuzzer || exit; done
	@$(forget_plan) && trap '$(forget_plan)' EXIT && \
	  EDDY_TEST_BUILD=1 make/swift-build $(QUICK) --package-path Tester/Fuzz --product FuzzRun
	@cp -f $(QUICK_DIR)/release/FuzzRun $(FUZZ_BUILD)/release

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
  -verbosity=0 -print_final_stats=1 -dict=Tester/Fuzz/protocol.dict -artifact_prefix=$(FUZZ_BUILD)/found/ \
  $(FUZZ_BUILD)/found/$(2) Tester/Fuzz/Corpus/$(2)
endef

# Without symbols: looking them up in a static runtime takes more memory than most machines have.
SANITIZED = ASAN_OPTIONS=symbolize=0 SWIFT_BACKTRACE=symbolicate=off

# Leaks are not looked for: a program that exits over a bad argument frees nothing. Crashes, which some tests
# provoke, are not symbolicated: that does not end.
## asan: all tests, and all programs that they start, under the address sanitizer
ASAN = --package-path Tester --sanitize address --scratch-path "$(abspath $(SCRATCH))/asan"
.PHONY: asan
asan:
	EDDY_TESTS=all swift build $(ASAN) --product eddy-node
	ASAN_OPTIONS=symbolize=0:detect_leaks=0 SWIFT_BACKTRACE=enable=no EDDY_TESTS=all EDDY_LONG_TESTS=1 \
	  swift test $(ASAN)
