import EddyComposeFiles
import EddyHistory
import EddyRun
import EddyServices

/// The test commands of `eddy new compose`. They check that every port that answers before the faults answers after them.
struct ComposeStarter {
  /// The service that runs the commands.
  let client: String
  /// Such as `db:5432`.
  let addresses: [String]

  /// Nil if no service keeps running.
  init?(_ services: [ComposeFile.Outline]) {
    let lasting = services.filter(\.keepsRunning)
    // The application's own image is the most likely to have the tools for real tests.
    guard let client = lasting.last(where: { $0.image?.build != nil }) ?? lasting.last else { return nil }
    self.client = client.name
    addresses = lasting.flatMap { service in service.ports.map { "\(service.name):\($0)" } }
  }

  var files: [NodeTemplate.File] {
    let commands = [
      ("first_find_ports", Self.first), ("parallel_driver_connect", Self.driver),
      ("eventually_ports_answer", Self.last),
    ]
    let header = "#!/bin/sh\n. \"$(dirname \"$0\")/helper_lib.sh\"\n\n"
    return commands.map { NodeTemplate.File(name: $0, text: header + $1 + "\n", isExecutable: true) }
      + [NodeTemplate.File(name: "helper_lib.sh", text: library + "\n", isExecutable: false)]
  }

  private var library: String {
    #"""
    # The settings and functions of the test commands in this directory.

    # The ports to test, as HOST:PORT, separated by spaces.
    ADDRESSES=\#(addresses.joined(separator: " ").shellQuoted)
    # The file that lists the ports that answered before the faults. Its directory survives a restart.
    ANSWERED=$ANTITHESIS_OUTPUT_DIR/ports

    # can_connect HOST:PORT opens a TCP connection, with whichever tool the image has.
    can_connect() {
      host=${1%:*} port=${1##*:}
      if command -v bash >/dev/null; then
        timeout 2 bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$host" "$port" 2>/dev/null
      elif command -v nc >/dev/null; then
        nc -z -w 2 "$host" "$port" 2>/dev/null
      elif command -v python3 >/dev/null; then
        python3 -c 'import socket, sys; socket.create_connection(sys.argv[1:], 2)' "$host" "$port" 2>/dev/null
      else
        echo "This image has no bash, nc or python3. Run the tests in another service: --test SERVICE:DIR"
        exit 1
      fi
    }

    # wait_for HOST:PORT ATTEMPTS retries once a second.
    wait_for() {
      attempts=$2
      until can_connect "$1"; do
        attempts=$((attempts - 1))
        [ "$attempts" -gt 0 ] || return 1
        sleep 1
      done
    }

    # always MESSAGE COMMAND... fails the test if COMMAND fails.
    always() { report_assertion always "$@"; }
    # sometimes MESSAGE COMMAND... records whether COMMAND succeeds in any run.
    sometimes() { report_assertion sometimes "$@"; }

    report_assertion() {
      kind=$1 message=$(printf '%s' "$2" | sed 's/[\\"]/\\&/g')
      shift 2
      if "$@"; then condition=true; else condition=false; fi
      printf '{"antithesis_assert": {"assert_type": "%s", "id": "%s", "message": "%s", "condition": %s, "hit": true, "must_hit": true, "location": {"file": "%s"}}}\n' \
        "$kind" "$message" "$message" "$condition" "$0" >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
    }
    """#
  }

  private static let first = #"""
    # Runs once, before the faults. Create your tables and test data here.
    for address in $ADDRESSES; do
      if wait_for "$address" 60; then echo "$address" >>"$ANSWERED"; else echo "Skipping $address, which does not answer."; fi
    done
    if [ ! -s "$ANSWERED" ]; then
      echo "No port answers. Correct ADDRESSES in helper_lib.sh."
      exit 1
    fi
    """#

  private static let driver = #"""
    # Runs repeatedly, during the faults. Replace the connections with real requests to your application.
    # A request may fail during a fault, so exit with a nonzero code only if you get a wrong answer.
    while read -r address; do
      sometimes "$address answers during the test" can_connect "$address" </dev/null
    done <"$ANSWERED"
    """#

  private static let last = #"""
    # Runs once, after the faults. Also check here that no acknowledged write was lost.
    while read -r address; do
      always "$address answers after the faults" wait_for "$address" 60 </dev/null
    done <"$ANSWERED"
    """#
}
