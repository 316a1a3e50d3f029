##@ For maintainers: further checks

## lint: Swift's formatter, and the linters of the other languages for the files that are not in .ci/unlinted-files
.PHONY: lint
lint:
	swift format lint --strict --recursive --parallel Package.swift Sources Tests Examples Benchmarks Tester
	.ci/lint

## manifest-tests: checks both manifests, and that a package can depend on Eddy by a path or a git URL
.PHONY: manifest-tests
manifest-tests:
	python3 Tester/Tests/Scripts/Manifest/run.py

## examples: builds and tests the packages in Examples/, and the Swift starters outside the repository
EXAMPLES = Bank Greeter Lock Register Tickets
.PHONY: examples
examples:
	@$(forget_plan) && $(quick_build) --product eddy
	@elsewhere=$$(mktemp -d) && trap 'rm -rf "$$elsewhere"' EXIT && \
	  Tester/Tests/Scripts/Starters/swift-package.sh $(QUICK_DIR)/release/eddy "$$elsewhere" && $(call test_package,"$$elsewhere/1",starter)
	@for example in $(EXAMPLES); do $(call test_package,Examples/$$example,$$(echo $$example | tr A-Z a-z)) || exit; done
	@$(forget_plan)

# Tests a package. All packages share the build of Eddy that `make test` has made. `swift test` would plan it again.
test_package = echo "== "$(1) && $(forget_plan) && $(quick_build) --build-tests --package-path $(1) && \
  python3 Tester/Tests/Scripts/run.py $(SCRATCH)/examples.log -- \
  $(QUICK_DIR)/release/$(2)PackageTests.xctest --testing-library swift-testing

# The build plan of the last package would be taken for the plan of the next. What is compiled stays. So does
# workspace-state.json, without which SwiftPM would check out and compile the dependencies again.
forget_plan = rm -f $(addprefix $(QUICK_DIR)/,release.yaml */release/description.json)

## page-tests: tests the scripts of the HTML reports in Node.js, and in headless Chromium if it is installed
.PHONY: page-tests
page-tests:
	node --test Tester/Tests/Scripts/HTMLReports/*.test.mjs

## workflow-tests: checks the GitHub Action and the CI workflows, and runs their shell steps; needs .ci/install-tools
.PHONY: workflow-tests
workflow-tests: build
	$(with_programs) .build/python/bin/python3 Tester/Tests/Scripts/Workflows/run.py

## image-tests: tests eddy image sync with Buildah, Skopeo and a registry on loopback; needs .ci/install-tools and root
.PHONY: image-tests
image-tests: build
	$(with_programs) python3 Tester/Tests/Scripts/ImageSync/run.py

## raft-lab-tests: checks that the Raft lab finds planted bugs and passes correct nodes; ARGS=--all runs every bug
.PHONY: raft-lab-tests
raft-lab-tests: build
	$(with_programs) python3 Tester/Tests/Scripts/RaftLab/run.py $(ARGS)

## design-tests: checks with one seed that correct designs pass challenges 3 to 6
.PHONY: design-tests
design-tests: build
	$(with_programs) python3 Tester/Tests/Scripts/Designs/run.py --quick $(ARGS)

## verdict-tests: checks the table of verdicts with real processes, for each way to start a test and each mode
.PHONY: verdict-tests
verdict-tests: build
	$(with_programs) python3 Tester/Tests/Scripts/Verdicts/table.py | diff Tester/Tests/Scripts/Verdicts/table.txt -

## upgrade-tests: upgrades clusters of eddy-node 0.5.0; builds that version from the git history
PREVIOUS      = $(SCRATCH)/eddy-0.5.0
PREVIOUS_NODE = $(PREVIOUS)/.build/release/eddy-node
.PHONY: upgrade-tests
upgrade-tests: build-node $(PREVIOUS_NODE)
	python3 Tester/Tests/Scripts/Upgrade/run.py $(PREVIOUS_NODE) $(NODE)

$(PREVIOUS_NODE):
	mkdir -p $(PREVIOUS)
	git archive afe41d33d56b85d7236aeea1b5ccb4bf6d069c19 | tar -x -C $(PREVIOUS)
	$(MAKE) -C $(PREVIOUS) build-node SCRATCH=.build

## bug-tests: checks that one known seed per fault mechanism still finds its bug in Tester/Benchmarks/Bugs/Everyday
.PHONY: bug-tests
bug-tests: build
	python3 Tester/Benchmarks/Bugs/bugs.py --eddy $(EDDY) --known-runs

## transcripts: regenerates the golden files; read the diff before you commit it
.PHONY: transcripts
transcripts: test-build
	UPDATE_TRANSCRIPTS=1 $(quick_test) --filter Transcript
