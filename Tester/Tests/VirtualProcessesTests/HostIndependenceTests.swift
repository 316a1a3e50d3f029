import TesterSupport
import Testing

extension ProgramTests {
  /// What the host's kernel and file systems must not decide.
  @Suite(.needsNamespaces, .needs("/usr/bin/python3")) struct HostIndependenceTests {
    private func output(of script: String) -> [String] {
      let run = ProgramRun("/usr/bin/python3", ["-uSc", script])
      run.runToEnd()
      return run.lines
    }

    @Test func aLargeDirectoryIsSortedWhileItChanges() {
      let script = """
        import ctypes, os
        names = [f'{n:03}' + 'x' * 200 for n in range(400)]
        for path in 'd', '/dev/shm/d':
            os.mkdir(path); os.chdir(path)
            for n in range(400): os.mknod(names[n * 7 % 400])
            seen = []
            for entry in os.scandir():
                seen.append(entry.name); os.unlink(entry.name)
                if len(seen) == 1: os.unlink(names[-1]); os.mknod('0')
                if len(seen) == 200: os.listdir()
            print(seen == names[:-1], os.listdir())
        old = ctypes.create_string_buffer(99)
        print(ctypes.CDLL(None).syscall(78, os.open('.', 0), old, 99), old.raw[66:68].hex(), old.raw[71])
        """
      expectEqual(output(of: script), ["True ['0']", "True ['0']", "72 3000 8"])
    }

    @Test func listingsOfTheKernelsDirectoriesEndAndAreTheNodesOwn() {
      let script = """
        import os
        for path in filter(os.path.isdir, ['/proc/fs/nfsd', '/proc/sys/fs/binfmt_misc', '/proc/sys/net']):
            for entry in os.scandir(path): entry.stat()
        print('ended')
        """
      expectEqual(output(of: script), ["ended"])
    }

    @Test func everyCallThatRaisesALimitSucceeds() {
      let script = """
        import ctypes, resource, struct
        old = resource.getrlimit(7)
        print(resource.prlimit(0, 7, (99999, 99999)) == old)
        print(ctypes.CDLL(None).syscall(160, 7, struct.pack('QQ', 99999, 99999)))
        """
      expectEqual(output(of: script), ["True", "0"])
    }

    @Test func netlinkRepliesComeInFixedPieces() {
      let script = """
        import os, select, socket, struct
        s = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW)
        for kind, flags in (18, 0x301), (22, 0x301), (26, 0x301), (30, 0x301), (18, 1), (20, 1):
            s.send(struct.pack('IHHII16x', 32, kind, flags, 7, 0))
            sizes = []
            while select.select([s], [], [], 0)[0]:
                sizes.append(s.recv_into(bytearray(1), 1, socket.MSG_PEEK | socket.MSG_TRUNC))
                reply, sender = s.recvfrom(4096)
                assert sender == (0, 0) and struct.unpack_from('II', reply, 8) == (7, s.getsockname()[0])
            print(sizes, *struct.unpack_from('i', reply, 16))
        for index, name in socket.if_nameindex():
            print(index, socket.if_nametoindex(name), socket.if_indextoname(index))
        """
      let expected: [String] = [
        "[440, 220, 20] 0", "[276, 20] 0", "[288, 20] 0", "[20] 0", "[52] -19", "[52] -1",
        "1 1 lo", "2 2 eth0-peer", "3 3 eth0",
      ]
      expectEqual(output(of: script), expected)
    }
  }
}
