# How the targets call SwiftPM.
#
# They build everything through the tester's package, which depends on the daemon's, so that nothing compiles twice.
# Changing the compiler's flags recompiles everything, so each of the two builds has its own directory:
#   .build/optimized  the release build
#   .build/tests      the quick build, which the first challenge and `make test` share. It optimizes only the daemon.
# Both copy their programs to .build/release.
RELEASE_DIR = $(SCRATCH)/optimized
QUICK_DIR   = $(SCRATCH)/tests

# The compiler's checks of its own output take 6% of an unoptimized build.
NO_SELF_CHECKS = -Xfrontend -disable-llvm-verify -Xfrontend -sil-verify-none
# Debug information slows the build, and `make package` strips it. For a debugger or a profiler, set DEBUG_INFO=dwarf.
DEBUG_INFO ?= none

RELEASE = -c release -debug-info-format $(DEBUG_INFO) --scratch-path "$(abspath $(RELEASE_DIR))"
QUICK   = -c release --scratch-path "$(abspath $(QUICK_DIR))" -debug-info-format none -Xswiftc -Onone -Xswiftc -enable-testing \
  $(addprefix -Xswiftc ,$(NO_SELF_CHECKS))

# The programs contain the runtimes of Swift and C++, so that they start quickly and run without a toolchain.
# CCC_OVERRIDE_OPTIONS edits the link command in two ways for which SwiftPM has no setting:
# - It selects the static C++ library.
# - It leaves out the Swift module of Yams, which would bring in Foundation and 40 MB of Unicode data. Eddy uses only
#   the C parser, which is not a separate product.
# .ci/check-programs checks the result.
STATIC = EDDY_STATIC_RUNTIME=1 CCC_OVERRIDE_OPTIONS='\# s/^-lstdc[+][+]/-l:libstdc++.a/ s/^.*.Yams[.]build..*[.]o//'

# These tests spend their time in the simulator and the checkers, so `make test-long` links them with the release build.
# They cannot import those modules with `@testable`.
RELEASE_TESTS = Property Parity Transactions ApplicationCheckers
LONG          = EDDY_LONG_TESTS=1 EDDY_OPTIMIZED_PROGRAMS="$(abspath $(BUILD_DIR))"

# The test modules of the quick build. FILTER selects long tests too.
RUNS_LONG_TESTS = $(if $(EDDY_SHORT_TESTS),,$(value FILTER))
QUICK_TESTS     = $(or $(EDDY_TESTS),$(if $(RUNS_LONG_TESTS),all,short))

release_build = env $(STATIC) EDDY_TESTS='$(RELEASE_TESTS:%=%LongTests) CheckerBenchmark' \
  make/swift-build --package-path Tester $(RELEASE)
quick_build   = env $(STATIC) EDDY_TEST_BUILD=1 EDDY_TESTS='$(QUICK_TESTS) $(TEST_HELPERS) $(OTHER_PROGRAMS)' \
  make/swift-build --package-path Tester $(QUICK)

# $(call release_programs,NAMES) and $(call quick_programs,NAMES) build programs, and copy them to .build/release.
release_programs = $(call copy_programs,$(release_build),$(RELEASE_DIR),$(1))
quick_programs   = $(call copy_programs,$(quick_build),$(QUICK_DIR),$(1))
# A program is replaced by a rename, and only if it has changed, because a sweep may be starting it.
copy_programs    = mkdir -p $(BUILD_DIR) && for program in $(3); do \
  $(1) --product $$program || exit; built=$(2)/release/$$program copy=$(BUILD_DIR)/$$program; \
  cmp -s $$built $$copy || { cp -f $$built $$copy.new && mv -f $$copy.new $$copy; } || exit; done

# The test executables, which take --filter and --skip as `swift test` does.
TEST_PROGRAM = testerPackageTests.xctest
release_test = env $(LONG) $(RELEASE_DIR)/release/$(TEST_PROGRAM) --testing-library swift-testing
quick_test   = env EDDY_TEST_BUILD=1 $(QUICK_DIR)/release/$(TEST_PROGRAM) --testing-library swift-testing

# The programs that the tests start. `--build-tests` would also compile the benchmarks and ArgumentParser's plugins.
TEST_HELPERS    = DurableNode MistakenHandler SystemCallProbe
TESTED_PROGRAMS = eddy eddy-node $(TEST_HELPERS)

test_filter   = $(if $(value FILTER),--filter='$(subst ','\'',$(value FILTER))')
long_filter   = $(or $(test_filter),--filter /Long/)
with_programs = PATH="$(abspath $(BUILD_DIR)):$$PATH"

# SwiftPM would print twenty lines per build directory while it fetches the dependencies.
%/checkouts:
	@output=$$(swift package --package-path Tester --scratch-path "$(abspath $*)" resolve 2>&1) || { echo "$$output" >&2; rm -rf $@; exit 1; }
