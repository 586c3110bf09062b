// The program's clock. Programs read the time through the vDSO, whether they are linked statically or not. So
// the tracer copies a stub into each process's vDSO, and points the symbols at it.
//
// The clock is a base, which the tracer moves, plus 1/1024 of the machine's time. So it hardly advances by
// itself, but two readings still differ, as a program may expect that uses them as IDs.

#include "stepping.h"
#include <elf.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/auxv.h>
#include <time.h>
#include <unistd.h>

enum { CREEP_SHIFT = 10 };

// The stub begins with a copy of this.
static struct {
  int64_t base, wall_offset;
} times;

// In the mask 0xf3, each bit is a clock that the stub replaces: all up to 7, except those of CPU time. The
// mask 0x21 has the wall clocks.
#if defined(__x86_64__)
__asm__(".pushsection .rodata; .balign 8\n"
        "stub: .quad 0, 0\n"
        // Returns the time of the clock %edi as seconds in %rax and nanoseconds in %rdx.
        "stub_read:\n"
        "  mov %edi, %r8d; sub $16, %rsp; mov %rsp, %rsi; mov $1, %edi; mov $228, %eax; syscall\n"
        "  pop %rax; pop %rdx; imul $1000000000, %rax; add %rdx, %rax; shr $10, %rax; add stub(%rip), %rax\n"
        "  mov $0x21, %ecx; bt %r8d, %ecx; jnc 1f; add stub+8(%rip), %rax\n"
        "1: xor %edx, %edx; mov $1000000000, %ecx; div %rcx; ret\n"
        "stub_clock_gettime:\n"
        "  endbr64; cmp $7, %edi; ja 1f; mov $0xf3, %eax; bt %edi, %eax; jnc 1f\n"
        "  mov %rsi, %r9; call stub_read; mov %rax, (%r9); mov %rdx, 8(%r9); xor %eax, %eax; ret\n"
        "1: mov $228, %eax; syscall; ret\n"
        "stub_gettimeofday:\n"
        "  endbr64; mov %rdi, %r9; test %r9, %r9; jz 1f; xor %edi, %edi; call stub_read; mov %rax, (%r9)\n"
        "  mov %edx, %eax; xor %edx, %edx; mov $1000, %ecx; div %ecx; mov %rax, 8(%r9)\n"
        "1: xor %eax, %eax; ret\n"
        "stub_time:\n"
        "  endbr64; mov %rdi, %r9; xor %edi, %edi; call stub_read; test %r9, %r9; jz 1f; mov %rax, (%r9)\n"
        "1: ret\n"
        "stub_end: .popsection");
#else
__asm__(".pushsection .rodata; .balign 8\n"
        "stub: .quad 0, 0\n"
        // Stores the time of the clock w0 at x1, with its nanoseconds divided by x2.
        "stub_store:\n"
        "  mov w3, w0; mov x4, x1; mov x0, #1; mov x8, #113; svc #0\n"
        "  ldp x5, x6, [x4]; mov x7, #0xca00; movk x7, #0x3b9a, lsl #16; madd x5, x5, x7, x6\n"
        "  ldr x6, stub; add x5, x6, x5, lsr #10\n"
        "  mov w6, #0x21; lsr w6, w6, w3; tbz w6, #0, 1f; ldr x6, stub+8; add x5, x5, x6\n"
        "1: udiv x6, x5, x7; msub x5, x6, x7, x5; udiv x5, x5, x2; stp x6, x5, [x4]; mov x0, #0; ret\n"
        // `hint #34` marks the target of an indirect call.
        "stub_clock_gettime:\n"
        "  hint #34; cmp w0, #7; b.hi 1f; mov w6, #0xf3; lsr w6, w6, w0; tbz w6, #0, 1f\n"
        "  mov x2, #1; b stub_store\n"
        "1: mov x8, #113; svc #0; ret\n"
        "stub_gettimeofday:\n"
        "  hint #34; cbz x0, 1f; mov x1, x0; mov x0, #0; mov x2, #1000; b stub_store\n"
        "1: ret\n"
        "stub_end: .popsection");
#endif

#define IN_STUB extern const char __attribute__((visibility("hidden")))
IN_STUB stub[], stub_clock_gettime[], stub_gettimeofday[], stub_time[], stub_end[];

static const struct {
  const char *symbol, *code;
} replacements[] = {
#if defined(__x86_64__)
    {"__vdso_clock_gettime", stub_clock_gettime},
    {"__vdso_gettimeofday", stub_gettimeofday},
    {"__vdso_time", stub_time},
#else
    {"__kernel_clock_gettime", stub_clock_gettime},
    {"__kernel_gettimeofday", stub_gettimeofday},
#endif
};

// The tracer's own vDSO, which has the same contents as the program's.
static const Elf64_Ehdr *vdso(void) { return (const Elf64_Ehdr *)getauxval(AT_SYSINFO_EHDR); }

// The stub overwrites the section headers, which no running program reads. They are larger than the stub.
static uint64_t stub_offset(void) { return (vdso()->e_shoff + 7) & ~7; }

static int64_t creep_ns(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (now.tv_sec * NS_PER_S + now.tv_nsec) >> CREEP_SHIFT;
}

int64_t clock_ns(void) { return times.base + creep_ns(); }

int64_t wall_offset_ns(void) { return times.wall_offset; }

void start_clock(int64_t wall_ns) {
  times.base = (creep_ns() << CREEP_SHIFT) - creep_ns();
  times.wall_offset = wall_ns - clock_ns();
}

void move_clock(int64_t ns) {
  if (ns <= 0) return;
  times.base += ns;
  for (struct process *process = processes; process != NULL; process = process->next)
    if (process->vdso != 0)
      write_memory(process, process->vdso + stub_offset(), &times.base, sizeof times.base);
}

static uint64_t vdso_of(pid_t process) {
  char path[64];
  Elf64_auxv_t entries[64];
  sprintf(path, "/proc/%d/auxv", process);
  int fd = open(path, O_RDONLY);
  ssize_t length = read(fd, entries, sizeof entries);
  close(fd);
  for (ssize_t i = 0; i < length / (ssize_t)sizeof *entries; i++)
    if (entries[i].a_type == AT_SYSINFO_EHDR) return entries[i].a_un.a_val;
  return 0;
}

static bool replace_symbols(const struct process *process, const Elf64_Shdr *table, const char *names) {
  const char *image = (const char *)vdso();
  const Elf64_Sym *symbols = (const Elf64_Sym *)(image + table->sh_offset);
  for (const Elf64_Sym *symbol = symbols; symbol < symbols + table->sh_size / sizeof *symbol; symbol++)
    for (unsigned i = 0; i < LENGTH_OF(replacements); i++) {
      if (strcmp(names + symbol->st_name, replacements[i].symbol) != 0) continue;
      uint64_t value = table->sh_addr - table->sh_offset + stub_offset() + (replacements[i].code - stub);
      uint64_t address = process->vdso + ((const char *)&symbol->st_value - image);
      if (!write_memory(process, address, &value, sizeof value)) return false;
    }
  return true;
}

bool install_clock(struct process *process) {
  if (vdso() == NULL || (process->vdso = vdso_of(process->id)) == 0) return false;
  const char *image = (const char *)vdso();
  const Elf64_Shdr *sections = (const Elf64_Shdr *)(image + vdso()->e_shoff);
  uint64_t address = process->vdso + stub_offset();
  if (!write_memory(process, address, stub, stub_end - stub)) return false;
  if (!write_memory(process, address, &times, sizeof times)) return false;
  for (const Elf64_Shdr *table = sections; table < sections + vdso()->e_shnum; table++)
    if (table->sh_type == SHT_DYNSYM)
      return replace_symbols(process, table, image + sections[table->sh_link].sh_offset);
  return false;
}
