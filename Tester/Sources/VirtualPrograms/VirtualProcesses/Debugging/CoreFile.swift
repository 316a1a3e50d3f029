import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
import EddyVirtualDisk
import EddyVirtualKernel

/// An ELF core file of a stopped x86-64 process, in the format that Linux writes. See core(5) and elf(5).
///
/// The file is sparse, because runtimes reserve gigabytes that they never touch.
struct CoreFile {
  // swift-format-ignore: AlwaysUseLowerCamelCase
  private enum NoteType: UInt32 {
    case NT_PRSTATUS = 1
    case NT_FPREGSET = 2
    case NT_PRPSINFO = 3
    case NT_AUXV = 6
    case NT_FILE = 0x4649_4C45
  }

  private static let pageSize = MemoryMapping.pageSize
  private static let headerSize = (file: 64, segment: 56)
  /// The number of pages that are copied at a time.
  private static let chunkLength = 256

  private let process: VirtualProcess
  private let cause: (thread: VirtualThread, signal: Int32)?
  private let mappings: [MemoryMapping]

  /// - Parameter cause: The thread that a debugger shows first, and its signal.
  init(_ process: VirtualProcess, cause: (thread: VirtualThread, signal: Int32)?) {
    self.process = process
    self.cause = cause
    // The number of segments must fit into 16 bits.
    mappings = Array(MemoryMapping.all(of: process).prefix(Int(UInt16.max) - 2))
  }

  func write(to file: RealFile) throws(Errno) {
    let notes = notes
    let notesOffset = Self.headerSize.file + Self.headerSize.segment * (mappings.count + 1)
    var headers = fileHeader
    headers.appendSegment(
      type: 4, flags: 0, offset: notesOffset, address: 0, sizes: (notes.count, 0), alignment: 4)
    var position = (notesOffset + notes.count + Self.pageSize - 1) / Self.pageSize * Self.pageSize
    let memory = try RealFile("/proc/\(process.id)/mem")
    let pageMap = try RealFile("/proc/\(process.id)/pagemap")
    for mapping in mappings {
      let flags: UInt32 =
        4 | (mapping.permissions.contains("w") ? 2 : 0) | (mapping.permissions.contains("x") ? 1 : 0)
      headers.appendSegment(
        type: 1, flags: flags, offset: position, address: mapping.range.lowerBound,
        sizes: (mapping.dumpedSize, mapping.range.count), alignment: Self.pageSize)
      let dumped = mapping.range.prefix(mapping.dumpedSize)
      for start in stride(
        from: dumped.lowerBound, to: dumped.upperBound, by: Self.chunkLength * Self.pageSize)
      {
        let chunk = (start..<dumped.upperBound).prefix(Self.chunkLength * Self.pageSize)
        guard !mapping.isAnonymous || Self.hasTouchedPage(in: chunk, pageMap) else { continue }
        try file.write(memory.read(chunk), at: position + start - dumped.lowerBound)
      }
      position += dumped.count
    }
    try file.write(headers + notes, at: 0)
    try file.resize(to: position)
  }

  /// An entry of `pagemap` has 8 bytes. Its two highest bits say whether the page is present or swapped.
  private static func hasTouchedPage(in range: Range<Int>, _ pageMap: RealFile) -> Bool {
    let entries = pageMap.read(range.lowerBound / pageSize * 8..<range.upperBound / pageSize * 8)
    return stride(from: 7, to: entries.count, by: 8).contains { entries[$0] >> 6 != 0 }
  }

  /// `Elf64_Ehdr`, with `ET_CORE` and `EM_X86_64`.
  private var fileHeader: [UInt8] {
    var header = ([0x7F] + "ELF".utf8 + [2, 1, 1]).padded(to: 16)
    header.append(integers: [4, 62] as [UInt16])
    header.append(integers: [1] as [UInt32])
    header.append(integers: [0, Self.headerSize.file, 0])
    header.append(integers: [0] as [UInt32])
    header.append(
      integers: [Self.headerSize.file, Self.headerSize.segment, mappings.count + 1].map(UInt16.init))
    return header.padded(to: Self.headerSize.file)
  }

  // MARK: Notes

  private var notes: [UInt8] {
    let threads =
      process.threads.filter { $0 === cause?.thread } + process.threads.filter { $0 !== cause?.thread }
    return Self.note(.NT_PRPSINFO, processInfo) + Self.note(.NT_AUXV, process.procFile("auxv"))
      + Self.note(.NT_FILE, fileList) + threads.flatMap(registerNotes)
  }

  private static func note(_ type: NoteType, _ data: [UInt8]) -> [UInt8] {
    var note: [UInt8] = []
    note.append(integers: [5, UInt32(data.count), type.rawValue])
    return note + Array("CORE".utf8).padded(to: 8) + data.padded(to: (data.count + 3) / 4 * 4)
  }

  /// `struct elf_prpsinfo`.
  private var processInfo: [UInt8] {
    var info = [UInt8]().padded(to: 24)
    info.append(integers: [process.innerID])
    info = info.padded(to: 40) + process.procFile("comm").dropLast().prefix(15)
    info = info.padded(to: 56) + process.arguments.joined(separator: " ").utf8.prefix(79)
    return info.padded(to: 136)
  }

  private var fileList: [UInt8] {
    let files = mappings.filter(\.isOfFile)
    var list: [UInt8] = []
    list.append(integers: [files.count, Self.pageSize])
    for file in files {
      list.append(integers: [file.range.lowerBound, file.range.upperBound, file.offset / Self.pageSize])
    }
    return list + files.flatMap { Array($0.name.utf8) + [0] }
  }

  /// `struct elf_prstatus` and the floating-point registers. Empty for a thread that sleeps in Linux to open a FIFO.
  private func registerNotes(of thread: VirtualThread) -> [UInt8] {
    var registers = eddy_registers()
    guard eddy_trace_get_registers(thread.id, &registers) >= 0 else { return [] }
    var status = [UInt8]().padded(to: 12)
    status.append(integers: [cause?.signal ?? 0])
    status = status.padded(to: 32)
    status.append(integers: [eddy_inner_id(thread.id)])
    status = (status.padded(to: 112) + withUnsafeBytes(of: registers, Array.init)).padded(to: 336)
    var floats = [UInt8]().padded(to: Int(EDDY_FLOAT_REGISTERS_SIZE))
    let hasFloats = eddy_debug_get_float_registers(thread.id, &floats) >= 0
    return Self.note(.NT_PRSTATUS, status) + (hasFloats ? Self.note(.NT_FPREGSET, floats) : [])
  }
}

// MARK: - The programs and libraries

extension CoreFile {
  private var root: String { "/proc/\(process.id)/root" }

  private var codeFiles: Set<String> {
    Set(mappings.filter { $0.isOfFile && $0.permissions.contains("x") }.map(\.name))
  }

  /// Whether a debugger finds the same program and libraries on the host.
  var usesOnlyHostFiles: Bool {
    codeFiles.allSatisfy { path in
      guard let own = FileStatus(root + path), let host = FileSystem.info(of: path) else { return false }
      return own.size == host.size && own.modified == host.modified
    }
  }

  /// Copies the program and its libraries into one directory. The links by which the loader knows a library are copied too.
  func copyMappedFiles(to directory: String) throws(Errno) {
    try FileSystem.makeDirectories(directory)
    for path in codeFiles.sorted() {
      guard let name = path.pathNames.last else { continue }
      let bytes = try FileSystem.bytes(of: root + path)
      try? FileSystem.remove("\(directory)/\(name)")
      try RealFile(creating: "\(directory)/\(name)", permissions: 0o644).write(bytes, at: 0)
      for sibling in (try? FileSystem.entries(of: root + path.parentPath)) ?? []
      where (try? FileSystem.targetOfLink("\(root)\(path.parentPath)/\(sibling)")) == name {
        try FileSystem.link("\(directory)/\(sibling)", to: name)
      }
    }
  }
}

extension [UInt8] {
  fileprivate func padded(to length: Int) -> [UInt8] { self + [UInt8](repeating: 0, count: length - count) }

  fileprivate mutating func append(integers: [some FixedWidthInteger]) {
    integers.withUnsafeBytes { self += $0 }
  }

  /// Appends an `Elf64_Phdr`.
  fileprivate mutating func appendSegment(
    type: UInt32, flags: UInt32, offset: Int, address: Int, sizes: (file: Int, memory: Int), alignment: Int
  ) {
    append(integers: [type, flags])
    append(integers: [offset, address, 0, sizes.file, sizes.memory, alignment])
  }
}
