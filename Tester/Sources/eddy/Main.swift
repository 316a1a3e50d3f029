import EddyCommandLine

@main
enum Main {
  static func main() { CommandLineTool.main() }
}
