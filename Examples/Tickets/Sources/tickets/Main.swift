import EddyCommandLine
import TicketNode
import TicketWorkload

/// The workload with the command line of `eddy`:
///
///     tickets --seeds 1..100 --nemesis partition
///     tickets --seeds 1..20 --shrink -- --blocks
///     tickets test --bin ./ticket-node --rate 100
@main
enum Main {
  static func main() {
    CommandLineTool.main(TicketWorkload.self) { arguments in
      TicketNode(blockLength: arguments.contains("--blocks") ? 10 : 1)
    }
  }
}
