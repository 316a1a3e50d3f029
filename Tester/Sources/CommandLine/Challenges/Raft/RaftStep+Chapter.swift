import EddyProcess
import EddyRaftLab

extension RaftStep {
  /// The path of the tutorial's chapter in the package that this program came from, or else in the repository.
  var chapterToRead: String {
    let program: String = Paths.real("/proc/self/exe") ?? ""
    return Paths.real("\(program.parentPath.parentPath)/share/eddy/\(chapter)") ?? chapter
  }
}
