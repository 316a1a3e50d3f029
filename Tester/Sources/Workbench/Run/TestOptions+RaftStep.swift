package import EddyRaftLab

extension TestOptions {
  /// The step and schedule of the Raft lab that these options run, such as `raft-3 (figure-8)`; nil for other runs.
  ///
  /// The options identify the schedule, so a replay needs no flag to name it.
  package var raftStepTitle: String? {
    guard raft.isLab, let timeout = raft.electionTimeout else { return nil }
    let own = SimulationPlan(self)
    var best: (title: String, flagCount: Int)?
    for step in RaftStep.all {
      for schedule in step.schedules {
        let texts = schedule.optionTexts(electionTimeout: timeout)
        // One schedule may only add flags to another.
        guard texts.count > (best?.flagCount ?? 0), let plan = try? SimulationPlan(texts) else { continue }
        let other = SimulationPlan(plan.options)
        let compared = PlanOption.all.filter {
          texts[$0.name] != nil || ["fault", "nemesis"].contains($0.name)
        }
        if compared.allSatisfy({ $0.text(own) == $0.text(other) }) {
          best = ("\(step.name) (\(schedule.name))", texts.count)
        }
      }
    }
    return best?.title
  }
}

extension RaftSchedule {
  /// Its flags by the names of their options.
  package func optionTexts(electionTimeout: Int) -> [String: String] {
    var texts: [String: String] = [:]
    var name = ""
    for word in arguments(electionTimeout: electionTimeout) {
      if word.hasPrefix("-") {
        name = word == "-w" ? PlanOption.workload.name : String(word.dropFirst(2))
        texts[name] = "yes"
      } else {
        texts[name] = word
      }
    }
    return texts
  }
}
