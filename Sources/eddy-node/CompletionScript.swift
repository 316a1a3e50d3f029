import EddyRegistry

/// A script by which a shell completes workloads and flags.
struct CompletionScript {
  let text: String

  /// Nil for a shell without one.
  init?(shell: String?) {
    switch shell {
    case "bash": text = Self.bash
    case "zsh": text = Self.zsh
    case "fish": text = Self.fish
    default: return nil
    }
  }

  private static var names: String { HandlerRegistry.all.map { $0.workload }.joined(separator: " ") }

  private static func flags(_ workload: any WorkloadFlags.Type) -> [NodeFlag] {
    workload.flags + DaemonFlags.all
  }

  /// The words of a flag's value; the shell's own files for all others.
  private static func words(_ flag: NodeFlag) -> String? {
    if case .choice(let words) = flag.value { words.joined(separator: " ") } else { nil }
  }

  private static var bash: String {
    let cases = HandlerRegistry.all.map { workload in
      "    \(workload.workload)) words=\"\(flags(workload).map { "--\($0.name)" }.joined(separator: " "))\" ;;"
    }
    let values = Set(
      HandlerRegistry.all.flatMap(flags).compactMap { flag in
        words(flag).map { "    --\(flag.name)) words=\"\($0)\" ;;" }
      }
    ).sorted()
    return """
      _eddy_node() {
        local words="\(names)"
        case "${COMP_WORDS[1]}" in
      \(cases.joined(separator: "\n"))
        esac
        [ "$COMP_CWORD" -gt 1 ] || words="\(names) --help --version"
        case "$3" in
      \(values.joined(separator: "\n"))
        esac
        COMPREPLY=($(compgen -W "$words" -- "$2"))
      }
      complete -o default -F _eddy_node eddy-node
      """
  }

  private static var zsh: String {
    let cases = HandlerRegistry.all.map { workload in
      "    \(workload.workload)) compadd -- \(flags(workload).map { "--\($0.name)" }.joined(separator: " ")) ;;"
    }
    return """
      #compdef eddy-node
      if (( CURRENT == 2 )); then
        compadd -- \(names) --help --version
      else
        case "$words[2]" in
      \(cases.joined(separator: "\n"))
        esac
      fi
      """
  }

  private static var fish: String {
    let commands = HandlerRegistry.all.map { workload in
      "complete -c eddy-node -f -n __fish_use_subcommand -a \(workload.workload) -d \(quoted(workload.abstract))"
    }
    let options = HandlerRegistry.all.flatMap { workload in
      flags(workload).map { flag in
        "complete -c eddy-node -n '__fish_seen_subcommand_from \(workload.workload)' -l \(flag.name)"
          + (flag.valueName.isEmpty ? "" : " -r") + (words(flag).map { " -f -a '\($0)'" } ?? "")
      }
    }
    return (commands + options).joined(separator: "\n")
  }

  private static func quoted(_ text: String) -> String {
    "'\(text.split(separator: "'").joined(separator: "\\'"))'"
  }
}
