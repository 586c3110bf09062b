// Reports what a call has changed. Written bytes are read back from the file, so all the system calls that
// write are handled alike.
#include "recorder.h"

#include <fcntl.h>
#include <linux/falloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/uio.h>
#include <unistd.h>

// The flags of `pwritev2` and `renameat2`, which not every C library defines.
enum { WRITE_DSYNC = 2, WRITE_SYNC = 4, WRITE_APPEND = 16, RENAME_SWAPS = 2 };

struct descriptor {
  long long position;
  unsigned flags;
};

static struct descriptor descriptor_of(const struct call *call) {
  struct descriptor descriptor = {0};
  char path[64], text[128] = {0};
  sprintf(path, "/proc/%d/fdinfo/%d", call->thread, (int)call->arguments[call->syscall->fd]);
  int fd = open(path, O_RDONLY);
  if (read(fd, text, sizeof text - 1) > 0)
    sscanf(text, "pos: %lld flags: %o", &descriptor.position, &descriptor.flags);
  close(fd);
  return descriptor;
}

// Returns the offset at which a write begins. `written` is 0 before the call has run.
static int64_t offset_of(const struct call *call, struct descriptor descriptor, int64_t written) {
  const struct syscall *syscall = call->syscall;
  uint64_t pointer = call->arguments[syscall->offset_pointer];
  int64_t offset = call->arguments[syscall->offset];
  if (descriptor.flags & O_APPEND || call->arguments[syscall->flags] & WRITE_APPEND)
    return call->before.st_size;
  if (syscall->offset && offset >= 0) return offset;
  if (pointer && read_memory(call->thread, pointer, &offset, sizeof offset)) return offset - written;
  return descriptor.position - written;
}

// A file whose contents a call has changed.
struct changed {
  int fd;
  struct stat status;
};

static void report_range(const struct call *call, const char *kind, const struct changed *file,
                         int64_t offset, int64_t length) {
  ino_t inode = call->before.st_ino;
  report_bytes(
      (struct event){kind, inode, offset, .path = call->path, .length = length, .after = &file->status},
      file->fd);
  invalidate_mapping(inode, offset, length);
}

static void report_write(struct call *call, struct descriptor descriptor, const struct changed *file,
                         int64_t written) {
  uint64_t flags = call->arguments[call->syscall->flags];
  int64_t offset = offset_of(call, descriptor, written);
  report_range(call, "write", file, offset, written);
  if ((descriptor.flags & O_SYNC) == O_SYNC || flags & WRITE_SYNC) call->flush = "O_SYNC";
  else if (descriptor.flags & O_DSYNC || flags & WRITE_DSYNC) call->flush = "O_DSYNC";
  // A synchronous write flushes only its own pages.
  if (call->flush != NULL) add_range(call, call->before.st_ino, offset, offset + written);
}

static void report_length(const struct call *call, const struct stat *after) {
  int64_t length = after->st_size;
  report((struct event){"truncate", call->before.st_ino, length, .path = call->path, .after = after});
  if (length < call->before.st_size)
    invalidate_mapping(call->before.st_ino, length, call->before.st_size - length);
}

static void report_allocation(const struct call *call, const struct changed *file) {
  const struct syscall *syscall = call->syscall;
  uint64_t mode = call->arguments[syscall->flags] & ~FALLOC_FL_KEEP_SIZE;
  int64_t start = call->arguments[syscall->offset], end = start + call->arguments[syscall->length];
  if (end > call->before.st_size) end = call->before.st_size;
  if (mode != 0 && mode != FALLOC_FL_PUNCH_HOLE && mode != FALLOC_FL_ZERO_RANGE)
    report_unsupported("moved a range of a file with fallocate");
  else if (mode != 0 && start < end) report_range(call, "store", file, start, end - start);
  if (file->status.st_size != call->before.st_size) report_length(call, &file->status);
}

static void report_creation(const struct call *call, const struct stat *created) {
  char target[PATH_MAX];
  ssize_t length = S_ISLNK(created->st_mode) ? readlink(call->file, target, sizeof target) : 0;
  bool has_name = created->st_nlink > 0;
  report((struct event){"create", created->st_ino, has_name, 0, call->path, target, length < 0 ? 0 : length,
                        created});
}

static void report_open(struct call *call, int fd) {
  uint64_t flags = call->syscall->flags ? call->arguments[call->syscall->flags] : O_TRUNC;
  ino_t earlier = call->before.st_ino;
  if (!locate_descriptor(call, fd) || call->before.st_ino == 0) return;
  if (call->before.st_ino != earlier) report_creation(call, &call->before);
  else if (flags & O_TRUNC) {
    report_length(call, &call->before);
    invalidate_mapping(earlier, 0, INT64_MAX);
  }
}

static void report_new_name(const struct call *call) {
  bool is_rename = call->syscall->kind == RENAME;
  bool swaps = is_rename && call->arguments[call->syscall->flags] & RENAME_SWAPS;
  if (call->path[0] == '\0' || call->new_path[0] == '\0')
    report_unsupported("moved or linked a file into or out of its data directory");
  else
    report((struct event){is_rename ? "rename" : "link", call->before.st_ino, swaps, 0, call->path,
                          call->new_path, strlen(call->new_path)});
}

// Reports a call that changes a file's contents or length. The file is opened through the thread's
// descriptor, which fails if the thread has just been killed. The tracer then treats the call as interrupted.
static void report_contents(struct call *call, int64_t result) {
  enum kind kind = call->syscall->kind;
  struct descriptor descriptor = kind == WRITE ? descriptor_of(call) : (struct descriptor){0};
  struct changed file = {.fd = open(call->file, O_RDONLY)};
  if (fstat(file.fd, &file.status) != 0) {
    if (read_result(call->thread, &result))
      report_unsupported("changed a file that the recorder may not read");
  } else if (kind == WRITE) report_write(call, descriptor, &file, result);
  else if (kind == ALLOCATE) report_allocation(call, &file);
  else report_length(call, &file.status);
  close(file.fd);
}

// `cp -p` and similar tools set a file's mode through its access control list.
static bool sets_other_xattr(const struct call *call) {
  static const char prefix[] = "system.posix_acl_";
  char name[XATTR_NAME_MAX + 1];
  return call->syscall->xattr &&
         read_string(call->thread, call->arguments[call->syscall->xattr], name, sizeof name) &&
         strncmp(name, prefix, sizeof prefix - 1) != 0;
}

static void report_attributes(const struct call *call) {
  struct stat after;
  if (sets_other_xattr(call)) report_unsupported("set an extended attribute");
  else if ((S_ISLNK(call->before.st_mode) ? lstat : stat)(call->file, &after) == 0)
    report((struct event){"attributes", call->before.st_ino, .path = call->path, .after = &after});
}

void report_change(struct call *call, int64_t result) {
  struct stat created;
  switch (call->syscall->kind) {
  case WRITE:
    if (result > 0) report_contents(call, result);
    break;
  case TRUNCATE:
  case ALLOCATE: report_contents(call, result); break;
  case MAP:
    if (call->arguments[3] & PROT_WRITE) watch_mapping(call);
    break;
  case OPEN: report_open(call, (int)result); break;
  case MKDIR:
  case SYMLINK:
    if (lstat(call->file, &created) == 0) report_creation(call, &created);
    break;
  case REMOVE: report((struct event){"remove", call->before.st_ino, .path = call->path}); break;
  case RENAME:
  case LINK: report_new_name(call); break;
  case ATTRIBUTES: report_attributes(call); break;
  default: break;
  }
}

static uint64_t length_of(const struct call *call) {
  const struct syscall *syscall = call->syscall;
  if (!syscall->vector) return call->arguments[syscall->length];
  uint64_t length = 0, count = call->arguments[syscall->vector + 1];
  struct iovec part;
  for (uint64_t i = 0; i < count && i < IOV_MAX; i++)
    if (read_memory(call->thread, call->arguments[syscall->vector] + i * sizeof part, &part, sizeof part))
      length += part.iov_len;
  return length;
}

// The kernel shortens a write that crosses the limit on file size. Only one call runs at a time, so one saved
// limit is enough.
static struct rlimit saved_limit;

void shorten(struct call *call) {
  if (prlimit(call->thread, RLIMIT_FSIZE, NULL, &saved_limit) != 0) return;
  rlim_t end = offset_of(call, descriptor_of(call), 0) + (length_of(call) + 1) / 2;
  call->is_shortened =
      prlimit(call->thread, RLIMIT_FSIZE, &(struct rlimit){end, saved_limit.rlim_max}, NULL) == 0;
}

void end_shortening(struct call *call) {
  if (call->is_shortened) prlimit(call->thread, RLIMIT_FSIZE, &saved_limit, NULL);
  call->is_shortened = false;
}
