import Glibc

/// If `python3` is the shim of a version manager such as pyenv, puts the interpreter's directory before it on `PATH`.
///
/// The tests start hundreds of Python nodes, and the shim takes longer than most of them run.
func bypassPythonShim() {
  var path = (getenv("PATH").map { String(cString: $0) } ?? "").split(separator: ":")
  guard let shims = path.firstIndex(where: { access("\($0)/python3", X_OK) == 0 }),
    path[shims].hasSuffix("/shims"),
    let python = popen("python3 -c 'import os, sys; sys.stdout.write(os.path.dirname(sys.executable))'", "r")
  else { return }
  var directory = [UInt8](repeating: 0, count: Int(PATH_MAX))
  let length = Int(fread(&directory, 1, Int(PATH_MAX), python))
  guard pclose(python) == 0 else { return }
  path.insert(Substring(decoding: directory[..<length], as: UTF8.self), at: shims)
  setenv("PATH", path.joined(separator: ":"), 1)
}
