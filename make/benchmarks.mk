##@ For maintainers: benchmarks

## budget: counts the instructions and allocations of a message and of simulated operations, and compares them with Benchmarks/budget.json
.PHONY: budget
budget: build
	@$(call release_programs,LoopBenchmark)
	python3 Benchmarks/budget.py $(if $(UPDATE_BUDGET),--update)

## bench: measures the daemon, the event loop and eddy, into Benchmarks/Results/bench.md
.PHONY: bench
bench: build
	@$(call release_programs,LoopBenchmark)
	python3 Benchmarks/bench.py

## checkers: measures the checkers on long histories, into Tester/Benchmarks/Speed/Results/checkers.md
.PHONY: checkers
checkers: build
	@$(call release_programs,CheckerBenchmark)
	python3 Tester/Benchmarks/Speed/checkers.py

## figures: measures messages and latencies of each workload in virtual time, into Benchmarks/Results/simulated.md
.PHONY: figures
figures: build
	python3 Benchmarks/figures.py

## frontier: plots broadcast's messages per operation against its latency, into Benchmarks/Results/frontier.svg
.PHONY: frontier
frontier: build
	python3 Benchmarks/frontier.py

## scale: measures broadcast with more nodes and more operations, into Benchmarks/Results/scale.md
.PHONY: scale
scale: build
	python3 Benchmarks/scale.py

## programs: measures programs in many languages in virtual time, into Tester/Benchmarks/Speed/Results/programs.md
.PHONY: programs
programs: build
	-$(MAKE) -k -C Examples/Nodes
	python3 Tester/Benchmarks/Speed/programs.py

## crash-speed: compares the crash states per CPU second with the seeds of another build, whose eddy is in ARGS
.PHONY: crash-speed
crash-speed: build
	python3 Tester/Benchmarks/Speed/crashes.py $(ARGS)

## ext4: compares the disk model with real ext4 after a power loss, into Tester/Benchmarks/Conformance/Results/ext4.md; needs root
.PHONY: ext4
ext4: build
	python3 Tester/Benchmarks/Conformance/ext4.py

## search-figures: counts the runs needed to find planted bugs, races and bugs in real servers, into Tester/Benchmarks/Bugs/Results/search.md
.PHONY: search-figures
search-figures: test-long-build
	SEARCH_FIGURES=$(CURDIR)/Tester/Benchmarks/Bugs/Results/search.md $(release_test) --filter runsUntilABugIsFound
	python3 Tester/Benchmarks/Bugs/races.py
	python3 Tester/Benchmarks/Bugs/servers.py

## bugs: measures which bugs of Tester/Benchmarks/Bugs/Everyday a swarm finds; ARGS='lock-order --seeds 101..200' selects a part
.PHONY: bugs
bugs: build
	python3 Tester/Benchmarks/Bugs/bugs.py --eddy $(EDDY) $(ARGS)

## suite-bugs: measures which bugs of Tester/Benchmarks/Bugs/Suites --suite finds; ARGS='shop --only buggy' selects a part
.PHONY: suite-bugs
suite-bugs: build
	python3 Tester/Benchmarks/Bugs/suites.py --eddy $(EDDY) $(ARGS)

## library-bugs: finds reported bugs in Python libraries; ARGS='celery --fixed -- --swarm --seed 4' selects a run
.PHONY: library-bugs
library-bugs: build
	python3 Tester/Benchmarks/Bugs/libraries.py --eddy $(EDDY) $(ARGS)

## fidelity: compares the tests of public packages natively and under Eddy; ARGS='libuv tcl' selects packages
.PHONY: fidelity
fidelity: build
	python3 Tester/Benchmarks/Conformance/fidelity.py --eddy $(EDDY) $(ARGS)

## store-bugs: checks the crash states of embedded stores, and runs the manual's command for each defect; ARGS='zodb lmdb' selects stores
.PHONY: store-bugs
store-bugs: build
	$(with_programs) python3 Tester/Benchmarks/Bugs/stores.py $(ARGS)
	$(if $(ARGS),,EDDY_DOCS_ONLINE=1 $(with_programs) python3 Tester/Tests/Scripts/Documents/commands.py docs/explanation/real-server-bugs.md)

## stacks: the reproducibility and CPU time of MySQL, MongoDB, ASP.NET Core and other servers on PATH
.PHONY: stacks
stacks: build
	python3 Tester/Benchmarks/Conformance/stacks.py --eddy $(EDDY) $(ARGS)

## machines: replays runs on two emulated machines, and compares the digests; ARGS='--project etcd' selects a part
.PHONY: machines
machines: build
	python3 Tester/Benchmarks/Conformance/Machines/run.py --eddy $(EDDY) $(ARGS)

## disk-figures: tests real servers under power loss and disk faults, into Examples/Servers/README.md; COLUMN=verify selects a column
.PHONY: disk-figures
disk-figures: build
	python3 Tester/Benchmarks/Bugs/disks.py --columns '$(or $(COLUMN),.*)' '$(SERVER)'

## page-figures: measures a run's HTML report in headless Chromium, into Tester/Benchmarks/Speed/Results/page.md
.PHONY: page-figures
page-figures: build
	node Tester/Benchmarks/Speed/page.mjs

## raft-lab-figures: measures how often the Raft lab finds each planted bug, into Tester/Benchmarks/Bugs/Results/raft-lab.md; takes ARGS
.PHONY: raft-lab-figures
raft-lab-figures: build
	$(with_programs) python3 Tester/Benchmarks/Bugs/raft_lab.py $(ARGS)

## raft-lab-variants: runs correct Raft nodes on 100 seeds of each schedule; ARGS='--step 3 --seeds 5' selects a part
.PHONY: raft-lab-variants
raft-lab-variants: build
	$(with_programs) python3 Tester/Benchmarks/Bugs/raft_variants.py $(ARGS)

## designs: runs correct designs for challenges 3 to 6 with the default seeds; ARGS=kafka or ARGS=5b selects a part
.PHONY: designs
designs: build
	$(with_programs) python3 Tester/Tests/Scripts/Designs/run.py $(ARGS)

## build-times: the CPU time per module of `make build` in an empty directory; TARGET=test-build for the tests
.PHONY: build-times
build-times:
	@rm -rf $(SCRATCH)/times
	@python3 Benchmarks/build_times.py $(MAKE) --no-print-directory $(or $(TARGET),build) SCRATCH=$(SCRATCH)/times
	@rm -rf $(SCRATCH)/times

## test-times: names the tests of `make test` that take more than a second of CPU time; FILTER selects tests
.PHONY: test-times
test-times: RUNS_LONG_TESTS =
test-times: test-build
	@python3 Tester/Benchmarks/Speed/test_times.py $(quick_test) $(test_filter)
