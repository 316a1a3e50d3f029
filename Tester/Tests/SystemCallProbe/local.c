// Calls that wait for another thread or process of the same machine.
#define _GNU_SOURCE
#include "sockets.h"

#include <fcntl.h>
#include <mqueue.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/msg.h>
#include <sys/sem.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

enum { LENGTH = 1 << 20 };
static char sent[LENGTH], taken[LENGTH];
static int ends[2], other;
static pthread_t helper;

static void *run_late(void *action) {
  let_wait();
  ((void (*)(void))action)();
  return NULL;
}

/// Shows a call that waits until another thread has done something.
#define SHOW_AFTER(action, name, call)                       \
  do {                                                       \
    pthread_create(&helper, NULL, run_late, (void *)action); \
    SHOW(name, call);                                        \
    pthread_join(helper, NULL);                              \
  } while (0)

static void read_all(void) {
  memset(taken, 0, LENGTH);
  for (ssize_t count = 0, part = 1; count < LENGTH && part > 0; count += part) {
    part = read(ends[0], taken + count, (size_t)(LENGTH - count));
  }
}

static void write_all(void) {
  for (int i = 0; i < 16; i++) send(ends[1], sent + i * (LENGTH / 16), LENGTH / 16, 0);
}

static void close_reader(void) { close(ends[0]); }
static void ignore(int signal) { (void)signal; }
static void show_equal(void) { SHOW("the same bytes", memcmp(sent, taken, LENGTH) == 0); }

/// Makes SIGALRM interrupt the next call that waits.
static void ring_soon(void) {
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = ignore}, NULL);
  interrupt_next_wait();
}

static void probe_full_streams(void) {
  struct iovec parts[] = {{sent, 300000}, {sent, 0}, {sent + 300000, LENGTH - 300000}};
  int file = memfd_create("sent", 0);
  SHOW("a file", write(file, sent, LENGTH));
  for (int is_pipe = 0; is_pipe < 2; is_pipe++) {
    SHOW("a stream", is_pipe ? pipe(ends) : socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
    SHOW_AFTER(read_all, "write", write(ends[1], sent, LENGTH));
    show_equal();
    SHOW_AFTER(read_all, "writev", writev(ends[1], parts, 3));
    show_equal();
    if (!is_pipe) {
      SHOW_AFTER(read_all, "sendmsg", sendmsg(ends[1], &(struct msghdr){.msg_iov = parts, .msg_iovlen = 3}, 0));
      SHOW_AFTER(read_all, "sendfile", sendfile(ends[1], file, &(off_t){0}, LENGTH));
      show_equal();
      SHOW_AFTER(write_all, "MSG_WAITALL", recv(ends[0], memset(taken, 0, LENGTH), LENGTH, MSG_WAITALL));
      show_equal();
    }
    ring_soon();
    ssize_t count = write(ends[1], sent, LENGTH);
    SHOW("a signal ends a write with a part", count > 0 && count < LENGTH);
    ring_soon();
    SHOW("and without", write(ends[1], sent, LENGTH));
    SHOW_AFTER(close_reader, "the reader leaves", write(ends[1], sent, 1) < 0 && (errno == EPIPE || errno == ECONNRESET));
    close(ends[1]);
  }
  close(file);
}

static void take_packet(void) { recv(ends[0], taken, LENGTH, 0); }
static void send_packet(void) { send(ends[1], sent, 7, 0); }
static void take_connection(void) { close(accept(other, NULL, NULL)); }

static void probe_full_sockets(void) {
  socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends);
  struct iovec place = {taken, 100};
  struct mmsghdr found[2] = {{.msg_hdr = {.msg_iov = &place, .msg_iovlen = 1}}, {.msg_hdr = {.msg_iov = &place, .msg_iovlen = 1}}};
  send(ends[1], sent, 3, 0);
  SHOW_AFTER(send_packet, "recvmmsg", recvmmsg(ends[0], found, 2, 0, NULL));
  printf("lengths: %u %u\n", found[0].msg_len, found[1].msg_len);
  set_option(ends[1], SOL_SOCKET, SO_SNDBUF, 1);
  while (send(ends[1], sent, 4000, MSG_DONTWAIT) > 0) continue;
  struct timeval timeout = {.tv_usec = 20000};
  setsockopt(ends[1], SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  int64_t start = now_of(CLOCK_MONOTONIC);
  SHOW("a packet with a timeout", send(ends[1], sent, 4000, 0));
  SHOW("waited", has_passed(start, 19));
  setsockopt(ends[1], SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){0}, sizeof timeout);
  SHOW_AFTER(take_packet, "a packet", send(ends[1], sent, 4000, 0));
  close(ends[0]), close(ends[1]);

  other = socket(AF_UNIX, SOCK_STREAM, 0);
  struct sockaddr_un name = {.sun_family = AF_UNIX};
  socklen_t size = sizeof name;
  SHOW("listen", bind(other, &name, sizeof name.sun_family) || listen(other, 0) || getsockname(other, &name, &size));
  for (int i = 0; i < 2; i++) ends[i] = socket(AF_UNIX, SOCK_STREAM, 0);
  SHOW("connect", connect(ends[0], &name, size));
  SHOW_AFTER(take_connection, "connect to a full queue", connect(ends[1], &name, size));
  close(ends[0]), close(ends[1]), close(other);
}

static void unlock(void) { flock(ends[0], LOCK_UN); }

static void probe_locks(const char *path) {
  for (int i = 0; i < 2; i++) ends[i] = open(path, O_RDWR | O_CREAT, 0600);
  SHOW("flock", flock(ends[0], LOCK_EX));
  ring_soon();
  SHOW("flock until a signal", flock(ends[1], LOCK_EX));
  SHOW_AFTER(unlock, "flock until it is free", flock(ends[1], LOCK_SH));
  struct flock whole = {.l_type = F_WRLCK};
  SHOW("a lock of an open file", fcntl(ends[0], F_OFD_SETLKW, &whole));
  SHOW_AFTER(close_reader, "a lock of the process", fcntl(ends[1], F_SETLKW, &whole));
  close(ends[1]), unlink(path);
}

static struct {
  long type;
  char text[8];
} message = {1, "message"};

static void raise_semaphore(void) { semop(other, &(struct sembuf){.sem_op = 1}, 1); }
static void send_message(void) { msgsnd(other, &message, 8, 0); }
static void post_message(void) { mq_send(other, "posted", 6, 0); }

static void probe_queues(const char *name) {
  struct sembuf lower = {.sem_op = -1};
  struct timespec timeout = milliseconds(20);
  if ((other = semget(IPC_PRIVATE, 1, 0600)) >= 0) {
    SHOW("semtimedop", semtimedop(other, &lower, 1, &timeout));
    SHOW_AFTER(raise_semaphore, "semop", semop(other, &lower, 1));
    semctl(other, 0, IPC_RMID);
  }
  if ((other = msgget(IPC_PRIVATE, 0600)) >= 0) {
    SHOW_AFTER(send_message, "msgrcv", msgrcv(other, taken, 8, 0, 0));
    msgctl(other, IPC_RMID, NULL);
  }
  if ((other = mq_open(name, O_RDWR | O_CREAT, 0600, &(struct mq_attr){.mq_maxmsg = 1, .mq_msgsize = 8})) < 0) return;
  mq_unlink(name);
  int64_t start = now_of(CLOCK_MONOTONIC), end = now_of(CLOCK_REALTIME) + 20000000;
  timeout = (struct timespec){end / 1000000000, end % 1000000000};
  SHOW("mq_timedreceive", mq_timedreceive(other, taken, 8, NULL, &timeout));
  SHOW("waited", has_passed(start, 19));
  timeout.tv_sec += 60;
  SHOW_AFTER(post_message, "mq_timedreceive", mq_timedreceive(other, taken, 8, NULL, &timeout));
  mq_close(other);
}

/// A program's standard output is a named pipe, whose ends both wait in open.
static void probe_redirection(const char *path, bool executes) {
  SHOW("mkfifo", mkfifo(path, 0600));
  pid_t child = fork();
  if (child == 0) {
    dup2(open(path, O_WRONLY), STDOUT_FILENO);
    if (executes) execl("/proc/self/exe", "probe", "flood", NULL);
    flood_output();
  }
  ends[0] = open(path, O_RDONLY);
  read_all();
  show_equal();
  int status;
  waitpid(child, &status, 0);
  SHOW("it was one write", status);
  close(ends[0]), unlink(path);
}

static void fill(void) {
  for (int i = 0; i < LENGTH; i++) sent[i] = (char)(i % 251);
}

void flood_output(void) {
  fill();
  _exit(write(STDOUT_FILENO, sent, LENGTH) == LENGTH ? 0 : 1);
}

void probe_local(void) {
  fill();
  signal(SIGPIPE, SIG_IGN);
  probe_full_streams();
  probe_full_sockets();
  char folder[] = "/tmp/eddy-probe-XXXXXX";
  if (mkdtemp(folder) == NULL || chdir(folder) < 0) return;
  probe_locks("lock");
  probe_queues(folder + strlen("/tmp"));
  probe_redirection("pipe", true);
  probe_redirection("pipe", false);
  rmdir(folder);
}
