// Reads and changes the registers and the memory of a thread that is stopped at a system call.
#include "recorder.h"

#include <elf.h>
#include <errno.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/user.h>

// The kernel's `struct ptrace_syscall_info`. The C libraries disagree about its name.
enum { GET_SYSCALL_INFO = 0x420e };
struct syscall_info {
  uint8_t stop;
  uint32_t architecture;
  uint64_t instruction_pointer, stack_pointer;
  union {
    int64_t result;
    struct {
      uint64_t number, arguments[6];
      uint32_t filter_data;
    } entry;
  };
};

static bool read_info(pid_t thread, struct syscall_info *info) {
  return ptrace((int)GET_SYSCALL_INFO, thread, sizeof *info, info) > 0;
}

bool read_entry(struct call *call) {
  struct syscall_info info;
  if (!read_info(call->thread, &info)) return false;
  call->filter_data = info.entry.filter_data;
  call->syscall = syscall_at(info.entry.filter_data);
  call->arguments[0] = 0;
  memcpy(call->arguments + 1, info.entry.arguments, sizeof info.entry.arguments);
  return true;
}

bool read_result(pid_t thread, int64_t *result) {
  struct syscall_info info;
  if (!read_info(thread, &info)) return false;
  *result = info.result;
  return true;
}

// If the call has not run yet, its number is set to -1, which makes the kernel skip it.
bool set_result(pid_t thread, int64_t result, bool has_run) {
  struct user_regs_struct registers;
  struct iovec general = {&registers, sizeof registers};
  if (ptrace(PTRACE_GETREGSET, thread, NT_PRSTATUS, &general) != 0) return false;
#if defined(__x86_64__)
  registers.rax = result;
  if (!has_run) registers.orig_rax = -1;
#else
  registers.regs[0] = result;
  int none = -1;
  struct iovec number = {&none, sizeof none};
  if (!has_run && ptrace(PTRACE_SETREGSET, thread, NT_ARM_SYSTEM_CALL, &number) != 0) return false;
#endif
  return ptrace(PTRACE_SETREGSET, thread, NT_PRSTATUS, &general) == 0;
}

bool set_argument(pid_t thread, int argument, uint64_t value) {
  struct user_regs_struct registers;
  struct iovec general = {&registers, sizeof registers};
  if (ptrace(PTRACE_GETREGSET, thread, NT_PRSTATUS, &general) != 0) return false;
#if defined(__x86_64__)
  unsigned long long *arguments[] = {&registers.rdi, &registers.rsi, &registers.rdx,
                                     &registers.r10, &registers.r8,  &registers.r9};
  *arguments[argument - 1] = value;
#else
  registers.regs[argument - 1] = value;
#endif
  return ptrace(PTRACE_SETREGSET, thread, NT_PRSTATUS, &general) == 0;
}

// Docker's default seccomp profile does not allow `process_vm_readv` in every version, so this uses ptrace.
// Aligned words never cross into an unmapped page.
static bool read_bytes(pid_t thread, uint64_t address, char *buffer, size_t length, bool is_string) {
  long word = 0;
  for (size_t i = 0; i < length; i++) {
    size_t within = (address + i) % sizeof word;
    errno = 0;
    if (i == 0 || within == 0) word = ptrace(PTRACE_PEEKDATA, thread, address + i - within, 0);
    if (errno != 0) return false;
    buffer[i] = ((char *)&word)[within];
    if (is_string && buffer[i] == '\0') return true;
  }
  return !is_string;
}

bool read_memory(pid_t thread, uint64_t address, void *buffer, size_t length) {
  return read_bytes(thread, address, buffer, length, false);
}

bool read_string(pid_t thread, uint64_t address, char *buffer, size_t size) {
  return read_bytes(thread, address, buffer, size, true);
}
