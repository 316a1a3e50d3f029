// Crashes as its first argument says, after a second. The second argument says what its signal handler does.
#include <assert.h>
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#define FUNCTION __attribute__((noinline))

static const char *reaction = "return";
static sigjmp_buf recovery;
int *volatile nowhere;
void (*volatile nothing)(void);
volatile int depth;

static void report(int number) {
  fputs("Please send this report.\n", stderr);
  if (strcmp(reaction, "exit") == 0) _exit(1);
  if (strcmp(reaction, "survive") == 0) siglongjmp(recovery, 1);
  signal(number, SIG_DFL);
  if (strcmp(reaction, "raise") == 0) raise(number);
  if (strcmp(reaction, "abort") == 0) abort();
}

FUNCTION void load_config(void) { *nowhere = 1; }
FUNCTION void finish_migration(void) { *nowhere = 2; }
FUNCTION void check_order(void) { assert(depth == 7); }
FUNCTION void copy_name(void) { depth = (int)strlen((char *)nowhere); }
FUNCTION void call_hook(void) { nothing(), depth++; }
FUNCTION void *work(void *unused) { return load_config(), depth++, unused; }
FUNCTION void walk(void) {
  if (++depth != 0) walk();
  depth--;
}

FUNCTION void server_panic(const char *reason) {
  fprintf(stderr, "%s\n------ STACK TRACE ------\n", reason);
  for (int i = 0; i < 30; i++) fputs("Please send this report.\n", stderr);
  abort();
}

FUNCTION void read_nodes(void) { server_panic("corrupted file"); }

int main(int count, char **words) {
  const char *volatile scene = words[1];
  unsigned char dice;
  if (count > 2) reaction = words[2];
  if (getrandom(&dice, 1, 0) != 1) return 2;
  if (strcmp(scene, "either") == 0) scene = dice % 2 ? "config" : "migration";
  if (strcmp(scene, "overflow") != 0) signal(SIGSEGV, report);
  usleep(1000000 + dice * 1000);
  fputs("the last step\n", stderr);
  if (sigsetjmp(recovery, 1) != 0) return 1;
  if (strcmp(scene, "config") == 0) load_config();
  if (strcmp(scene, "migration") == 0) finish_migration();
  if (strcmp(scene, "assert") == 0) check_order();
  if (strcmp(scene, "libc") == 0) copy_name();
  if (strcmp(scene, "hook") == 0) call_hook();
  if (strcmp(scene, "overflow") == 0) walk();
  if (strcmp(scene, "panic") == 0) read_nodes();
  pthread_t thread;
  if (strcmp(scene, "thread") == 0) pthread_create(&thread, NULL, work, NULL);
  pause();
}
