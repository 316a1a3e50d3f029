import TesterSupport
import Testing

@testable import CommandLineTests

extension DaemonSimulationTests {
  @Suite(.long) struct Long {
    private let suite = DaemonSimulationTests()

    @Test(
      .needsPtrace,
      arguments: ["3a", "3b", "3c", "3d", "3e"].map { ($0, "-- broadcast --simple") } + [
        ("3c", ""), ("4", ""),
      ])
    func `a challenge is solved with --simple, or without arguments`(challenge: String, arguments: String)
      throws
    {
      try suite.`a challenge is solved with --simple, or without arguments`(
        challenge: challenge, arguments: arguments)
    }

    /// Runs in which swarms found bugs. The options are explicit, because the draws of a swarm can change.
    @Test(
      arguments: [
        // A large cluster with many dead nodes.
        """
        g-counter --node-count 70 --concurrency 70 --time-limit 36 --rate 0.5 --latency 200 \
        --latency-dist exponential --receivers independent --nemesis loss,duplicate,stop \
        --nemesis-interval 0.1 --fault 'kill n4,n26,n31,n41,n8,n23,n30,n14,n18,n16,n1,n59,n44,n53,n45,n6,\
        n43,n12 33.416..; kill n0 0.689..; partition n1,n55,n6,n28,n0,n62,n22,n21,n52,n45,n25,n51,n36,n15,\
        n8,n64|n19,n54,n50,n3,n34,n33,n2,n44,n46,n32,n60,n56,n68,n23,n48,n43,n63,n67,n10,n29,n35,n5,n65,n42,\
        n26,n18,n41,n37,n66,n61,n20,n53,n40,n16,n4,n24,n69,n47,n12,n14,n57,n13,n31,n17,n7,n58,n59,n49,n27,\
        n30,n38,n9,n11 21.603..' --no-heal --liveness 12 --idle 8 --read-only-nodes 14 --link-spread 43 \
        --seed 622
        """,
        // A slow reply past the end of kafka's log.
        """
        kafka --node-count 9 --concurrency 27 --time-limit 2 --rate 100 --latency 200 \
        --latency-dist exponential --nemesis pause --nemesis-interval 2 --fault 'partition n5,n1|n2,n7,n3,\
        n6,n4,n8 0.121..' --no-heal --liveness 12 --read-only-nodes 3 --kafka-start committed \
        --value-size 3904 --max-line 4096 --clock-skew 599 --slow-nodes 3 --processing-delay 62 --seed 2930
        """,
        // An election after a long pause.
        """
        txn-list-append --node-count 9 --concurrency 18 --time-limit 30 --rate 0.2 --latency 200 \
        --latency-dist exponential --receivers independent --nemesis pause,loss --nemesis-interval 2 \
        --fault 'kill n7 25.523..26.229; kill n2 29.991..32.065; kill n6 10.613..12.404; \
        kill n8 28.264..30.393' --liveness 12 --consistency-models strict-serializable --no-disk --seed 260
        """,
        // Failed requests before and after the end of the load.
        """
        lin-kv --node-count 3 --concurrency 9 --time-limit 9 --rate 100 --latency 100 \
        --latency-dist exponential --fault 'kill n2 4.095..5.692; partition n2|n0 4.095..' --no-heal \
        --liveness 11 --idle 2 --read-only-nodes 2 --clock-skew 2131 --slow-nodes 2 --processing-delay 95 \
        --link-spread 13 --no-disk --seed 2452
        """,
        // A leader that reaches its majority only through a relay.
        """
        txn-list-append --node-count 5 --concurrency 15 --time-limit 30 --rate 0.5 --latency 200 \
        --latency-dist exponential --receivers independent --nemesis partition,pause --nemesis-interval 1 \
        --partitions minority-third,one-way --fault 'partition n2,n0,n3>n4,n1 6.759..; partition n2|n0 26.654..' \
        --no-heal --liveness 13 --consistency-models strict-serializable --clock-skew 6514 --slow-nodes 4 \
        --processing-delay 119 --link-spread 4 --disk --seed 7
        """,
        // Repeated split votes.
        """
        txn-list-append --node-count 5 --concurrency 5 --time-limit 2 --rate 50 --latency 1 \
        --receivers independent --nemesis kill,pause,duplicate --nemesis-interval 4 \
        --fault 'wipe n3 1.578..1.845; wipe n1 0.718..0.746' --liveness 10 \
        --consistency-models strict-serializable --clock-skew 7382 --disk --disk-latency 50 \
        --disk-faults lose --seed 2991
        """,
      ])
    func `hard swarm seeds pass`(flags: String) throws {
      let (code, text) = try ProjectFolder(services: "").eddy("simulate -w \(flags)")
      expectEqual(code, 0, "\(text)")
    }

    @Test(
      .needsPtrace,
      arguments: ["unique-ids", "txn-rw-register --consistency-models read-committed"])
    func `the other workloads need no argument either`(workload: String) throws {
      try suite.`the other workloads need no argument either`(workload: workload)
    }
  }
}
