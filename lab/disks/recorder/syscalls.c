// The system calls that stop the program, and the seccomp filter that selects them.
//
// `sync_file_range` is not among them, because it makes nothing durable: it writes no metadata and does not
// flush the disk's cache. `dup` is not needed, because the tracer looks up a descriptor at each call.
#include "stepping.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#if defined(__x86_64__)
#define NATIVE_ARCHITECTURE AUDIT_ARCH_X86_64
#elif defined(__aarch64__)
#define NATIVE_ARCHITECTURE AUDIT_ARCH_AARCH64
#else
#error "the recorder supports only x86-64 and arm64"
#endif

// Calls that older C libraries do not name. The numbers are the same on both architectures.
enum { IO_URING_SETUP = 425, OPENAT2 = 437, FCHMODAT2 = 452, SETXATTRAT = 463 };

static const struct syscall syscalls[] = {
    // Stands for every call of a 32-bit program, whose call numbers differ.
    {.number = -1, .kind = UNSUPPORTED},
    {SYS_write, WRITE, .fd = 1, .length = 3},
    {SYS_writev, WRITE, .fd = 1, .vector = 2},
    {SYS_pwrite64, WRITE, .fd = 1, .length = 3, .offset = 4},
    {SYS_pwritev, WRITE, .fd = 1, .vector = 2, .offset = 4},
    {SYS_pwritev2, WRITE, .fd = 1, .vector = 2, .offset = 4, .flags = 6},
    {SYS_sendfile, WRITE, .fd = 1, .length = 4},
    {SYS_splice, WRITE, .fd = 3, .offset_pointer = 4, .length = 5},
    {SYS_copy_file_range, WRITE, .fd = 3, .offset_pointer = 4, .length = 5},
    {SYS_ftruncate, TRUNCATE, .fd = 1},
    {SYS_truncate, TRUNCATE, .path = 1},
    {SYS_fallocate, ALLOCATE, .fd = 1, .flags = 2, .offset = 3, .length = 4},
    {SYS_mmap, MAP, .fd = 5, .flags = 4, .only_with = MAP_SHARED},
    {SYS_openat, OPEN, .fd = 1, .path = 2, .flags = 3, .only_with = CHANGING_OPEN},
    // The tracer cannot resolve paths as this call does, but bubblewrap needs it to look them up.
    {OPENAT2, OPEN_UNCHANGED, .flags = 3},
    {SYS_mkdirat, MKDIR, .fd = 1, .path = 2},
    {SYS_symlinkat, SYMLINK, .fd = 2, .path = 3},
    {SYS_unlinkat, REMOVE, .fd = 1, .path = 2},
    {SYS_renameat, RENAME, .fd = 1, .path = 2, .new_fd = 3, .new_path = 4},
    {SYS_renameat2, RENAME, .fd = 1, .path = 2, .new_fd = 3, .new_path = 4, .flags = 5},
    {SYS_linkat, LINK, .fd = 1, .path = 2, .new_fd = 3, .new_path = 4, .flags = 5},
    {SYS_fchmod, ATTRIBUTES, .fd = 1},
    {SYS_fchmodat, ATTRIBUTES, .fd = 1, .path = 2},
    {FCHMODAT2, ATTRIBUTES, .fd = 1, .path = 2, .flags = 4},
    {SYS_fchown, ATTRIBUTES, .fd = 1},
    {SYS_fchownat, ATTRIBUTES, .fd = 1, .path = 2, .flags = 5},
    {SYS_utimensat, ATTRIBUTES, .fd = 1, .path = 2, .flags = 4},
    {SYS_setxattr, ATTRIBUTES, .path = 1, .xattr = 2},
    {SYS_lsetxattr, ATTRIBUTES, .path = 1, .xattr = 2, .no_follow = true},
    {SYS_fsetxattr, ATTRIBUTES, .fd = 1, .xattr = 2},
    {SETXATTRAT, ATTRIBUTES, .fd = 1, .path = 2, .flags = 3, .xattr = 4},
    {SYS_fsync, FSYNC, .fd = 1},
    {SYS_fdatasync, FDATASYNC, .fd = 1},
    {SYS_msync, MSYNC, .flags = 3, .only_with = MS_SYNC},
    {.number = SYS_sync, .kind = SYNC},
    {SYS_syncfs, SYNC, .fd = 1},
    {.number = SYS_io_submit, .kind = UNSUPPORTED},
#if defined(__x86_64__)
    {SYS_open, OPEN, .path = 1, .flags = 2, .only_with = CHANGING_OPEN},
    {SYS_creat, OPEN, .path = 1},
    {SYS_mkdir, MKDIR, .path = 1},
    {SYS_symlink, SYMLINK, .path = 2},
    {SYS_unlink, REMOVE, .path = 1},
    {SYS_rmdir, REMOVE, .path = 1},
    {SYS_rename, RENAME, .path = 1, .new_path = 2},
    {SYS_link, LINK, .path = 1, .new_path = 2},
    {SYS_chmod, ATTRIBUTES, .path = 1},
    {SYS_chown, ATTRIBUTES, .path = 1},
    {SYS_lchown, ATTRIBUTES, .path = 1, .no_follow = true},
    {SYS_utime, ATTRIBUTES, .path = 1},
    {SYS_utimes, ATTRIBUTES, .path = 1},
    {SYS_futimesat, ATTRIBUTES, .fd = 1, .path = 2},
#endif
};

// FICLONE and FICLONERANGE copy a file by sharing its blocks. They fail as on ext4.
static const unsigned clone_requests[] = {0x40049409, 0x4020940d};

const struct syscall *syscall_at(unsigned index) {
  return &syscalls[index < LENGTH_OF(syscalls) ? index : 0];
}

static struct sock_filter filter[512];
static unsigned short filter_length;

static void load(size_t offset) {
  filter[filter_length++] = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset);
}

static void load_argument(int argument) { load(offsetof(struct seccomp_data, args) + 8 * (argument - 1)); }

// Skips the next `count` instructions unless the loaded value passes the test.
static void only_if(unsigned test, unsigned value, unsigned count) {
  filter[filter_length++] = (struct sock_filter)BPF_JUMP(BPF_JMP | test | BPF_K, value, 0, count);
}

static void decide(unsigned action) {
  filter[filter_length++] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, action);
}

static void trace_syscall(unsigned index) {
  const struct syscall *syscall = &syscalls[index];
  only_if(BPF_JEQ, syscall->number, syscall->only_with ? 4 : 1);
  if (syscall->only_with) {
    load_argument(syscall->flags);
    only_if(BPF_JSET, syscall->only_with, 1);
  }
  decide(SECCOMP_RET_TRACE | index);
  if (syscall->only_with) decide(SECCOMP_RET_ALLOW);
}

static void trace_wait(unsigned index) {
  const struct wait *wait = wait_at(index);
  only_if(BPF_JEQ, wait->number, wait->time ? 4 : 1);
  if (wait->time) {
    load_argument(wait->time);
    only_if(BPF_JSET, ~0u, 1);
  }
  decide(SECCOMP_RET_TRACE | WAIT_INDEX | index);
  if (wait->time) decide(SECCOMP_RET_ALLOW);
}

bool install_filter(bool records, bool steps) {
  load(offsetof(struct seccomp_data, arch));
  filter[filter_length++] =
      (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, NATIVE_ARCHITECTURE, 1, 0);
  decide(SECCOMP_RET_TRACE | 0);
  load(offsetof(struct seccomp_data, nr));
  for (unsigned i = 0; steps && wait_at(i) != NULL; i++) trace_wait(i);
  for (unsigned i = 1; records && i < LENGTH_OF(syscalls); i++) trace_syscall(i);
  // A ring would change files, and wait, without the tracer seeing it. The call fails as on an older kernel,
  // and libuv then uses the calls above.
  only_if(BPF_JEQ, IO_URING_SETUP, 1);
  decide(SECCOMP_RET_ERRNO | ENOSYS);
  only_if(BPF_JEQ, SYS_ioctl, 1 + 2 * LENGTH_OF(clone_requests));
  load_argument(2);
  for (unsigned i = 0; i < LENGTH_OF(clone_requests); i++) {
    only_if(BPF_JEQ, clone_requests[i], 1);
    decide(SECCOMP_RET_ERRNO | EOPNOTSUPP);
  }
  decide(SECCOMP_RET_ALLOW);

  // Without SPEC_ALLOW, some kernels turn on a CPU mitigation that slows the program down.
  struct sock_fprog program = {filter_length, filter};
  return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
         syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program) == 0;
}
