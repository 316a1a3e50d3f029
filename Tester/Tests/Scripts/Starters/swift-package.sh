#!/bin/sh
# swift-package.sh EDDY DIRECTORY merges all Swift starters into the package DIRECTORY/1, so that they are linked once.
# The test of each unfinished starter must fail with a diagram. The counter of the Swift guide must pass the counter's
# test, and becomes the package's program.
set -eu
eddy=$1 directory=$2
sources=$directory/1/Sources/Starter tests=$directory/1/Tests/StarterTests
"$eddy" new 1 -l swift "$directory/1" >/dev/null
for challenge in 2 3a 4 5a 6a; do
  "$eddy" new "$challenge" -l swift "$directory/$challenge" >/dev/null
  cp "$directory/$challenge"/Sources/Starter/*Node.swift "$sources"
  sed 's/^@Test func [A-Za-z]*/private func starterTest/' "$directory/$challenge"/Tests/*/* >"$tests/Fails$challenge.swift"
  cat >>"$tests/Fails$challenge.swift" <<END
@Test func starter${challenge}FailsWithADiagram() {
  let failure = #expect(throws: DrawnFailure.self) { try starterTest() }
  #expect(failure?.diagram != nil)
  #expect(failure?.description.contains("is not implemented") == true)
}
END
done

rename='s/CounterNode/GuideCounter/'
{
  echo 'import Eddy'
  sed -n '/^final class CounterNode/,/^}/p' "$(dirname "$0")/../../../../docs/guides/swift-nodes.md"
} | sed "$rename" >"$sources/GuideCounter.swift"
sed "$rename" "$directory/4/Sources/Starter/Main.swift" >"$sources/Main.swift"
sed "$rename" "$directory"/4/Tests/*/* >"$tests/GuideCounterTests.swift"
