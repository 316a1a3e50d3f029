// The file libvoidstar.so, as data of this program.
//
// The library makes its system calls itself and has no relocations, so it loads under glibc and musl alike. Its headers are
// written out here, so that building Eddy needs no second link step. See elf(5) for the structures.

#include "eddy_voidstar.h"

  .section .rodata
  .balign 16
.Limage:

#if defined(__x86_64__)

// Calls the macro `each` with every exported name and the label of its code.
.macro exports each
  \each fuzz_json_data, .Lwrite_line
  \each fuzz_flush, .Lreturn_zero
  \each fuzz_get_random, .Lrandom
  \each fuzz_getchar, .Lrandom_byte
  \each fuzz_coin_flip, .Lrandom_bit
  \each fuzz_getblob, .Lreturn_zero
  \each fuzz_exit, .Lexit
  // Logs and pictures for the notebook of Antithesis.
  \each fuzz_set_source_name, .Lreturn_zero
  \each fuzz_info_message, .Lreturn_zero
  \each fuzz_info_data, .Lreturn_zero
  \each fuzz_error_message, .Lreturn_zero
  \each fuzz_error_data, .Lreturn_zero
  \each fuzz_png, .Lreturn_zero
  \each fuzz_bytes, .Lreturn_zero
  \each fuzz_kv32_pairs, .Lreturn_zero
  // Eddy uses no coverage. The results tell instrumented code that it need not report an edge again.
  \each init_coverage_module, .Lreturn_zero
  \each notify_coverage, .Lreturn_zero
  \each notify_coverage_v2, .Llongest_lease
  \each coverage_lease_generation_addr, .Llease_generation
  \each __sanitizer_cov_trace_pc_guard_init, .Lreturn_zero
  \each __sanitizer_cov_trace_pc_guard, .Lreturn_zero
  \each __sanitizer_cov_trace_pc_guard_internal, .Lreturn_zero
  \each __sanitizer_cov_trace_pc_indir, .Lreturn_zero
  \each __sanitizer_cov_pcs_init, .Lreturn_zero
.endm

.set .Lcount, 0
.macro count_symbol name, code
  .set .Lcount, .Lcount + 1
.endm
exports count_symbol

// The dynamic section is mapped this far behind its place in the file. Older versions of glibc write to it.
.set .Lwritable, 0x10000

// Elf64_Ehdr
  .byte 0x7f, 'E', 'L', 'F', 2, 1, 1, 0  // ELFCLASS64, ELFDATA2LSB, EV_CURRENT
  .quad 0
  .short 3, 62                           // ET_DYN, EM_X86_64
  .long 1                                // EV_CURRENT
  .quad 0, .Lsegments - .Limage, 0       // e_entry, e_phoff, e_shoff
  .long 0                                // e_flags
  .short 64, 56, 4, 64, 0, 0             // e_ehsize, e_phentsize, e_phnum, e_shentsize, e_shnum, e_shstrndx

// Elf64_Phdr
.macro segment type, flags, start, end, shift, alignment
  .long \type, \flags
  .quad \start - .Limage, \start - .Limage + \shift, \start - .Limage + \shift
  .quad \end - \start, \end - \start, \alignment
.endm
.Lsegments:
  segment 1, 5, .Limage, .Ldynamic, 0, 0x1000         // PT_LOAD, PF_R | PF_X
  segment 1, 6, .Ldynamic, .Lend, .Lwritable, 0x1000  // PT_LOAD, PF_R | PF_W
  segment 2, 6, .Ldynamic, .Lend, .Lwritable, 8       // PT_DYNAMIC
  segment 0x6474e551, 6, .Limage, .Limage, 0, 16      // PT_GNU_STACK: the stack need not be executable

// Elf64_Sym
.macro symbol name, code
  .long .Lname_\name - .Lnames
  .byte 0x12, 0  // STB_GLOBAL, STT_FUNC, STV_DEFAULT
  .short 1       // Any section but SHN_UNDEF
  .quad \code - .Limage, 0
.endm
.Lsymbols:
  .zero 24
  exports symbol

// A hash table with one bucket, whose chain leads from the last symbol to the first.
.Lhash:
  .long 1, .Lcount + 1, .Lcount, 0
  .set .Lprevious, 0
  .rept .Lcount
  .long .Lprevious
  .set .Lprevious, .Lprevious + 1
  .endr

.macro symbol_name name, code
.Lname_\name:
  .asciz "\name"
.endm
.Lnames:
  .byte 0
.Lsoname:
  .asciz "libvoidstar.so"
  exports symbol_name
.Lnames_end:

.Loutput:
  .ascii EDDY_SERVICE_OUTPUT
  .asciz "/sdk.jsonl"
  .balign 8
.Lzero:
  .quad 0

// void fuzz_json_data(const char *message, size_t length)
//
// Appends the message to sdk.jsonl as one line, with one write, so that the lines of threads do not mix. The file is opened
// each time, because programs close descriptors that they do not know.
.Lwrite_line:
  pushq %rdi
  pushq %rsi
  xorl %edi, %edi
  incq %rsi
  movl $3, %edx      // PROT_READ | PROT_WRITE
  movl $0x22, %r10d  // MAP_PRIVATE | MAP_ANONYMOUS
  movq $-1, %r8
  xorl %r9d, %r9d
  movl $9, %eax      // mmap
  syscall
  popq %r9           // r8 is the copy, and r9 its length.
  popq %rsi
  movq %rax, %r8
  testq %rax, %rax
  jns 1f
  ud2                // A crash is better than a lost assertion.
1:
  // The C++ SDK does not escape line breaks in strings. Each becomes a carriage return.
  xorl %ecx, %ecx
  jmp 4f
2:
  movb (%rsi,%rcx), %al
  cmpb $10, %al
  jne 3f
  movb $13, %al
3:
  movb %al, (%r8,%rcx)
  incq %rcx
4:
  cmpq %r9, %rcx
  jb 2b
  movb $10, (%r8,%r9)
  incq %r9

  movq $-100, %rdi    // AT_FDCWD
  leaq .Loutput(%rip), %rsi
  movl $0x80441, %edx // O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC
  movl $0666, %r10d
  movl $257, %eax     // openat
  syscall
  movq %rax, %r10
  // Without a free descriptor, or after chroot, the line goes to standard error, where Eddy looks for assertions too.
  movl $2, %edi
  testq %rax, %rax
  cmovnsq %rax, %rdi
  movq %r8, %rsi
  movq %r9, %rdx
5:
  movl $1, %eax       // write
  syscall
  cmpq $-4, %rax      // EINTR
  je 5b
  testq %rax, %rax
  jle 6f
  addq %rax, %rsi
  subq %rax, %rdx
  jnz 5b
6:
  testq %r10, %r10
  js 7f
  movl $3, %eax       // close
  syscall
7:
  movq %r8, %rdi
  movq %r9, %rsi
  movl $11, %eax      // munmap
  syscall
  ret

// uint64_t fuzz_get_random(void). The kernel model answers getrandom from the seed.
.Lrandom:
  pushq $0
  movq %rsp, %rdi
  movl $8, %esi
  xorl %edx, %edx
  movl $318, %eax     // getrandom
  syscall
  popq %rax
  ret

.Lrandom_byte:
  call .Lrandom
  movzbl %al, %eax
  ret

.Lrandom_bit:
  call .Lrandom
  andl $1, %eax
  ret

.Lexit:
  movl $231, %eax     // exit_group
  syscall

// A lease has 20 bits for the calls that may still be skipped, 20 for the calls that were granted, and then its generation.
.Llongest_lease:
  movabsq $0xFFFFFFFFFF, %rax
  ret

.Llease_generation:
  leaq .Lzero(%rip), %rax
  ret

.Lreturn_zero:
  xorl %eax, %eax
  ret

// Elf64_Dyn
  .balign 8
.Ldynamic:
  .quad 4, .Lhash - .Limage          // DT_HASH
  .quad 5, .Lnames - .Limage         // DT_STRTAB
  .quad 6, .Lsymbols - .Limage       // DT_SYMTAB
  .quad 10, .Lnames_end - .Lnames    // DT_STRSZ
  .quad 11, 24                       // DT_SYMENT
  .quad 14, .Lsoname - .Lnames       // DT_SONAME
  .quad 0, 0                         // DT_NULL

#endif
.Lend:

  .section .data.rel.ro, "aw"
  .balign 8
  .globl eddy_voidstar
  .type eddy_voidstar, %object
eddy_voidstar:
  .quad .Limage, .Lend - .Limage
  .size eddy_voidstar, 16

  .section .note.GNU-stack, "", %progbits
