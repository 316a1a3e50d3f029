##@ For maintainers: documentation

## docs: builds the API reference of the Swift libraries, into .build/optimized/plugins/Swift-DocC; a warning is an error
DOCUMENTED = Eddy EddyNode EddyWire EddyTiming EddyDaemon EddyRaft EddyWorkloads EddySimulation EddySimulationTesting EddyWorkbench \
  EddyRun EddyCheckers EddyVerdicts EddyLinearizability EddyTransactions EddyApplicationCheckers EddyHistory \
  EddyRecords EddySimulatedRuns EddyNetwork EddyProcessCluster EddyDiagnosis EddyReport EddyStore
.PHONY: docs
docs: build
	EDDY_DOCS=1 swift package --package-path Tester $(RELEASE) generate-documentation $(addprefix --target ,$(DOCUMENTED)) \
	  --enable-experimental-combined-documentation --warnings-as-errors

## doc-tests: runs the commands of the manual, or of DOCUMENTS, and checks exit codes and quoted output
.PHONY: doc-tests
doc-tests: build
	$(with_programs) python3 Tester/Tests/Scripts/Documents/reference.py
	python3 Tester/Tests/Scripts/Documents/examples.py
	$(with_programs) python3 Tester/Tests/Scripts/Documents/exchanges.py
	$(with_programs) .build/python/bin/python3 Tester/Tests/Scripts/Documents/schemas.py
	$(with_programs) python3 Tester/Tests/Scripts/Documents/commands.py $(DOCUMENTS)

## tutorial: runs the Maelstrom and Raft tutorials and compares the output; UPDATE=--update rewrites the quoted output
.PHONY: tutorial
tutorial: build
	$(with_programs) python3 Tester/Tests/Scripts/Documents/tutorial.py $(UPDATE)
	$(with_programs) python3 Tester/Tests/Scripts/Documents/raft_tutorial.py $(UPDATE)

## reference: regenerates docs/reference/cli.md from the help
.PHONY: reference
reference: build
	$(with_programs) python3 Tester/Tests/Scripts/Documents/reference.py --update

## diagrams: regenerates the Lamport diagrams in docs/images
.PHONY: diagrams
diagrams: build
	$(with_programs) Tester/Tests/Scripts/Documents/diagrams.sh

## page-walks: regenerates the screenshots of the HTML report in docs/images
.PHONY: page-walks
page-walks: build
	node Tester/Tests/Scripts/HTMLReports/walks.mjs
