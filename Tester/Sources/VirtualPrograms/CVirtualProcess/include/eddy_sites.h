/// Sites: the instructions of a program before which a thread can be delayed by a breakpoint.
///
/// A breakpoint must be on the first byte of an instruction. Go's line table lists such bytes. Other programs list only the
/// entries of their functions, from which single steps lead to the other instructions. DWARF only names and ranks
/// sites, so a wrong line table cannot corrupt a program.
#ifndef EDDY_SITES_H
#define EDDY_SITES_H

#include "CVirtualProcess.h"

// MARK: Executables

/// Its addresses are those of the ELF file.
typedef struct {
  uint64_t address;
  /// The size of the function that begins here, if its instructions have yet to be explored. 0 for a line of Go.
  uint64_t size;
  /// A hash of the seed, the function's name and the place in it. An edit of another function does not change it.
  uint64_t key;
} eddy_site;

typedef enum {
  /// In Go, a line that locks, uses a channel or starts a goroutine. Otherwise any function.
  EDDY_SITE_OWN,
  /// The same in a dependency.
  EDDY_SITE_LIBRARY,
  /// Another line of Go, which matters only to a data race.
  EDDY_SITE_PLAIN,
  EDDY_SITE_CLASS_COUNT,
} eddy_site_class;

/// Whether a process's executable has function symbols, and one for starting a thread. False for Go.
bool eddy_sites_expect_threads(int32_t process);

/// The interpreter or virtual machine in a process, whose programs have no sites; null if there is none.
const char *eddy_sites_runtime(int32_t process);

/// Stores the sites with the lowest keys, up to a quota for each class, and returns their number. A Go program must have
/// started, because its tables are found through relocated pointers.
int32_t eddy_sites_sample(int32_t process, uint64_t seed, const int32_t quotas[EDDY_SITE_CLASS_COUNT], eddy_site *sites);

/// What a process adds to the addresses of its executable.
uint64_t eddy_sites_load_bias(int32_t process);

/// Describes an address of the ELF file as `FUNCTION (FILE:LINE)` or `FUNCTION+OFFSET`.
void eddy_sites_describe(int32_t process, uint64_t address, char *text, size_t capacity);

// MARK: Breakpoints

/// Writes a breakpoint over `original`, or restores that byte. Leaves any other byte alone, because the code has then been
/// patched. Returns false if the memory cannot be accessed.
bool eddy_breakpoint_set(int32_t process, uint64_t address, uint8_t original, bool is_armed);

/// Whether a thread's SIGTRAP comes from a breakpoint instruction.
bool eddy_breakpoint_is_hit(int32_t thread);

/// Whether an instruction is a call, or seems to access memory outside the stack.
bool eddy_instruction_is_shared(int32_t process, uint64_t address);

typedef struct {
  /// Where the thread is now; 0 if it has not executed the instruction.
  uint64_t next;
  /// Further instructions that can follow it: both ends of a branch, or the return address of a call. 0 for none.
  uint64_t successors[2];
  /// Whether it can lead to yet other instructions, as the jump of a `switch` does.
  bool has_unknown_successors;
  /// The signal at which the thread has stopped instead, or 0.
  int32_t signal;
} eddy_step;

/// Executes one instruction of a thread that is stopped before it, unless that instruction would enter the kernel.
eddy_step eddy_instruction_step(int32_t thread);

#endif
