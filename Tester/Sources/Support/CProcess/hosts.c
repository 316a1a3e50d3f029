#define _GNU_SOURCE
#include "CEventLoop.h"
#include "CProcess.h"
#include "eddy_child.h"
#include "eddy_interface.h"
#include "eddy_result.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

/// The descriptors of a host as a message carries them.
enum { HOST_DESCRIPTORS = sizeof(eddy_host_space) / sizeof(int32_t) };

static bool write_text(const char *path, const char *text) {
  int file = open(path, O_WRONLY | O_CLOEXEC);
  if (file < 0) return false;
  bool is_written = write(file, text, strlen(text)) == (ssize_t)strlen(text);
  close(file);
  return is_written;
}

/// Enters new namespaces, if need be with those of users. Sets `has_users` to whether it was so.
static int enter_new(bool *has_users) {
  const int kinds = CLONE_NEWNET | CLONE_NEWNS | CLONE_NEWUTS;
  *has_users = unshare(kinds) < 0;
  if (!*has_users) return 0;
  uid_t user = geteuid();
  gid_t group = getegid();
  if (unshare(kinds | CLONE_NEWUSER) < 0) return -1;
  char map[64];
  (void)write_text("/proc/self/setgroups", "deny");
  snprintf(map, sizeof map, "%u %u 1", user, user);
  if (!write_text("/proc/self/uid_map", map)) return -1;
  snprintf(map, sizeof map, "%u %u 1", group, group);
  return write_text("/proc/self/gid_map", map) ? 0 : -1;
}

/// Makes the interface whose packets this process reads and writes. Returns its descriptor.
static int make_interface(uint32_t address) {
  int device = open("/dev/net/tun", O_RDWR | O_CLOEXEC | O_NONBLOCK);
  if (device < 0) return -1;
  struct ifreq request = {.ifr_name = "eddy0", .ifr_flags = IFF_TUN | IFF_NO_PI};
  if (ioctl(device, TUNSETIFF, &request) < 0) return -1;
  int control = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (eddy_interface_set_address(control, "eddy0", SIOCSIFADDR, address) < 0) return -1;
  if (eddy_interface_set_address(control, "eddy0", SIOCSIFNETMASK, 0xFF000000) < 0) return -1;
  if (eddy_interface_switch_on(control, "eddy0") < 0 || eddy_interface_switch_on(control, "lo") < 0) return -1;
  close(control);
  return device;
}

static int send_descriptors(int channel, const eddy_host_space *space) {
  int32_t all[HOST_DESCRIPTORS];
  memcpy(all, space, sizeof all);
  // Without a namespace of users its place is at the end, and not sent.
  size_t count = space->users < 0 ? HOST_DESCRIPTORS - 1 : HOST_DESCRIPTORS;
  char control[CMSG_SPACE(sizeof all)] = {0};
  struct iovec byte = {.iov_base = &count, .iov_len = 1};
  struct msghdr message = {
      .msg_iov = &byte, .msg_iovlen = 1, .msg_control = control, .msg_controllen = CMSG_SPACE(count * sizeof *all)};
  struct cmsghdr *header = CMSG_FIRSTHDR(&message);
  *header = (struct cmsghdr){.cmsg_len = CMSG_LEN(count * sizeof *all), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
  memcpy(CMSG_DATA(header), all, count * sizeof *all);
  return sendmsg(channel, &message, 0) == 1 ? 0 : -1;
}

/// Returns 0, or the error number of the sender negated.
static int32_t receive_descriptors(int channel, eddy_host_space *space) {
  char control[CMSG_SPACE(sizeof *space)] = {0};
  int32_t error = 0;
  struct iovec data = {.iov_base = &error, .iov_len = sizeof error};
  struct msghdr message = {
      .msg_iov = &data, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
  int64_t count;
  EDDY_UNINTERRUPTED(count, recvmsg(channel, &message, MSG_CMSG_CLOEXEC));
  struct cmsghdr *header = CMSG_FIRSTHDR(&message);
  if (count <= 0 || header == NULL) return count == sizeof error ? -error : -ECHILD;
  int32_t all[HOST_DESCRIPTORS];
  memset(all, -1, sizeof all);
  memcpy(all, CMSG_DATA(header), header->cmsg_len - CMSG_LEN(0));
  memcpy(space, all, sizeof all);
  return 0;
}

/// Shows an entry of the working directory in /dev/shm too, if it is a directory or a program.
static void show_in_shared_memory(void *context, const char *name) {
  (void)context;
  struct stat file;
  char path[EDDY_PATH_CAPACITY];
  snprintf(path, sizeof path, "/dev/shm/%s", name);
  if (stat(name, &file) < 0 || !(file.st_mode & S_IXUSR)) return;
  if ((S_ISDIR(file.st_mode) ? mkdir(path, 0755) : mknod(path, S_IFREG | 0755, 0)) < 0) return;
  (void)mount(name, path, NULL, MS_BIND | MS_REC, NULL);
}

void eddy_make_own_shared_memory(void) {
  (void)unshare(CLONE_NEWIPC);
  // The working directory stays the machine's when the mount covers it.
  if (chdir("/dev/shm") < 0) return;
  if (mount("tmpfs", "/dev/shm", "tmpfs", MS_NOSUID | MS_NODEV, "mode=1777") < 0) return;
  char unused;
  eddy_list_directory(".", &unused, show_in_shared_memory);
}

static int32_t make_host(const char *name, uint32_t address, const char *hosts_path, int channel) {
  bool has_users;
  if (enter_new(&has_users) < 0) return -errno;
  if (mount("", "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0) return -errno;
  if (mount(hosts_path, "/etc/hosts", NULL, MS_BIND, NULL) < 0) return -errno;
  if (sethostname(name, strlen(name)) < 0) return -errno;
  eddy_make_own_shared_memory();
  eddy_host_space space = {
      .device = make_interface(address),
      .network = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC),
      .mounts = open("/proc/self/ns/mnt", O_RDONLY | O_CLOEXEC),
      .names = open("/proc/self/ns/uts", O_RDONLY | O_CLOEXEC),
      .memory = open("/proc/self/ns/ipc", O_RDONLY | O_CLOEXEC),
      .users = has_users ? open("/proc/self/ns/user", O_RDONLY | O_CLOEXEC) : -1,
  };
  if (space.device < 0) return -errno;
  return send_descriptors(channel, &space) < 0 ? -errno : 0;
}

int32_t eddy_host_make(const char *name, uint32_t address, const char *hosts_path, eddy_host_space *space) {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0) return -errno;
  pid_t child = eddy_fork_undisturbed();
  if (child == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    int32_t error = -make_host(name, address, hosts_path, ends[1]);
    if (error != 0) eddy_write(ends[1], &error, sizeof error);
    _exit(0);
  }
  int32_t result = (int32_t)eddy_result_of(child);
  close(ends[1]);
  if (child > 0) {
    result = receive_descriptors(ends[0], space);
    int64_t reaped;
    EDDY_UNINTERRUPTED(reaped, waitpid(child, NULL, 0));
  }
  close(ends[0]);
  return result;
}

int32_t eddy_host_enter(const eddy_host_space *space) {
  char directory[EDDY_PATH_CAPACITY];
  if (getcwd(directory, sizeof directory) == NULL) return -errno;
  // First that of the users, which permits the others.
  if (space->users >= 0 && setns(space->users, CLONE_NEWUSER) < 0) return -errno;
  if (setns(space->network, CLONE_NEWNET) < 0 || setns(space->names, CLONE_NEWUTS) < 0) return -errno;
  if (setns(space->memory, CLONE_NEWIPC) < 0 || setns(space->mounts, CLONE_NEWNS) < 0) return -errno;
  return (int32_t)eddy_result_of(chdir(directory));
}
