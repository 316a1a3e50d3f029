// swift-format-ignore-file: AlwaysUseLowerCamelCase

// Constants of x86-64 Linux for files and descriptors. `ConstantsTests` compares them with the C headers.

// File descriptors
let STDERR_FILENO: Int32 = 2
let AT_FDCWD: Int32 = -100

// open(2)
let O_ACCMODE: Int32 = 0o3
let O_CREAT: Int32 = 0o100
let O_TRUNC: Int32 = 0o1000
let O_APPEND: Int32 = 0o2000
let O_DSYNC: Int32 = 0o10000
let O_DIRECT: Int32 = 0o40000
let O_DIRECTORY: Int32 = 0o200000
let O_SYNC: Int32 = 0o4010000
let O_PATH: Int32 = 0o10000000
let O_TMPFILE: Int32 = 0o20200000

// stat(2) and utimensat(2)
let S_IFMT: UInt32 = 0o170000
let S_IFDIR: UInt32 = 0o040000
let S_IFREG: UInt32 = 0o100000
let S_IFLNK: UInt32 = 0o120000
let AT_SYMLINK_NOFOLLOW: Int32 = 0x100
let UTIME_NOW: Int = 0x3FFF_FFFF
let UTIME_OMIT: Int = 0x3FFF_FFFE

// pwritev2(2)
let RWF_DSYNC: Int32 = 0x2
let RWF_SYNC: Int32 = 0x4
let RWF_APPEND: Int32 = 0x10
let RWF_NOAPPEND: Int32 = 0x20

// fallocate(2)
let FALLOC_FL_KEEP_SIZE: Int32 = 0x1
let FALLOC_FL_PUNCH_HOLE: Int32 = 0x2
let FALLOC_FL_ZERO_RANGE: Int32 = 0x10

// renameat2(2)
let RENAME_NOREPLACE: Int32 = 0x1
let RENAME_EXCHANGE: Int32 = 0x2

// splice(2)
let SPLICE_F_NONBLOCK: Int32 = 0x2

// mmap(2) and msync(2)
let PROT_WRITE: Int32 = 0x2
let MAP_SHARED: Int32 = 0x1
let MAP_ANONYMOUS: Int32 = 0x20
let MS_INVALIDATE: Int32 = 0x2
let MS_SYNC: Int32 = 0x4

// fcntl(2) and flock(2)
let F_SETLKW: Int32 = 7
let F_SETSIG: Int32 = 10
let F_OFD_SETLKW: Int32 = 38
let LOCK_NB: Int32 = 0x4
let LOCK_UN: Int32 = 0x8

// ioctl_ficlone(2)
let FICLONE: Int32 = 0x4004_9409
let FICLONERANGE: Int32 = 0x4020_940D

// poll(2)
let POLLIN: Int16 = 0x1
let POLLPRI: Int16 = 0x2
let POLLOUT: Int16 = 0x4
let POLLERR: Int16 = 0x8
let POLLHUP: Int16 = 0x10
let POLLNVAL: Int16 = 0x20

// Limits
let PIPE_BUF: Int = 4096
let UIO_MAXIOV: Int = 1024
