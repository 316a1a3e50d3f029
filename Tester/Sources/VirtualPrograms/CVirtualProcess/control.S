// The file eddy-ctl, as data of this program: a static executable that needs no C library. See elf(5) for the structures.
//
// It repeats one system call, whose results tell it what to print and when to exit. `Kernel+Control.swift` is the other end.

  .section .rodata
  .balign 16
.Limage:

#if defined(__x86_64__)

.set .Lbase, 0x400000
.set .Lmark, 0x656464792063746C
.set .Lcapacity, 4096
.set .Lexit_action, 3

// Elf64_Ehdr
  .byte 0x7f, 'E', 'L', 'F', 2, 1, 1, 0  // ELFCLASS64, ELFDATA2LSB, EV_CURRENT
  .quad 0
  .short 2, 62                           // ET_EXEC, EM_X86_64
  .long 1                                // EV_CURRENT
  .quad .Lstart - .Limage + .Lbase       // e_entry
  .quad .Lsegments - .Limage, 0          // e_phoff, e_shoff
  .long 0                                // e_flags
  .short 64, 56, 2, 64, 0, 0             // e_ehsize, e_phentsize, e_phnum, e_shentsize, e_shnum, e_shstrndx

// Elf64_Phdr
.Lsegments:
  .long 1, 5                             // PT_LOAD, PF_R | PF_X
  .quad 0, .Lbase, .Lbase, .Lend - .Limage, .Lend - .Limage, 0x1000
  .long 0x6474e551, 6                    // PT_GNU_STACK: the stack need not be executable
  .quad 0, 0, 0, 0, 0, 16

.Loutside:
  .ascii "eddy-ctl: this program works only inside a running 'eddy simulate'. Elsewhere, use 'docker compose'.\n"
.Loutside_end:

.Lstart:
  // Linux stores the arguments one after the other. r12 is their start, and r13 their length.
  movq 8(%rsp), %r12
  movq (%rsp), %rax
  movq (%rsp,%rax,8), %rdi
  xorl %eax, %eax
  movq $-1, %rcx
  repne scasb
  subq %r12, %rdi
  movq %rdi, %r13
  // The tracer cannot grow the stack, so the buffer is touched here.
  subq $.Lcapacity, %rsp
  movb $0, (%rsp)
  movq %rsp, %r14

  call .Lask
  testq %rax, %rax
  jg .Lnext
  movl $2, %edi
  leaq .Loutside(%rip), %rsi
  movl $.Loutside_end - .Loutside, %edx
  call .Lwrite
.Lfail:
  movl $1, %edx
.Lexit:
  movl %edx, %edi
  movl $231, %eax     // exit_group
  syscall

.Lnext:
  call .Lask
  testq %rax, %rax
  js .Lfail
  jz .Lnext           // A signal has interrupted the wait.
  movzwl %ax, %edx
  shrl $16, %eax
  cmpl $.Lexit_action, %eax
  je .Lexit
  movl %eax, %edi
  movq %r14, %rsi
  call .Lwrite
  jmp .Lnext

.Lask:
  movabsq $.Lmark, %rdi
  movq %r12, %rsi
  movq %r13, %rdx
  movq %r14, %r10
  movl $.Lcapacity, %r8d
  movl $24, %eax      // sched_yield
  syscall
  ret

// Writes rdx bytes at rsi to the descriptor edi. An error does not change the exit code, which is that of the action.
.Lwrite:
  movl $1, %eax       // write
  syscall
  testq %rax, %rax
  jle 1f
  addq %rax, %rsi
  subq %rax, %rdx
  jnz .Lwrite
1:
  ret

#endif
.Lend:

  .section .data.rel.ro, "aw"
  .balign 8
  .globl eddy_control_program
  .type eddy_control_program, %object
eddy_control_program:
  .quad .Limage, .Lend - .Limage
  .size eddy_control_program, 16

  .section .note.GNU-stack, "", %progbits
