// Finds what a flush makes durable. A call that makes nothing in the directory durable is left to the kernel,
// so the program also gets the kernel's error for an invalid call.
#include "recorder.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

// The permissions of a link in /proc say how its file was opened. A descriptor with O_PATH has none.
static bool was_opened_for(const char *link, mode_t access) {
  struct stat status;
  return lstat(link, &status) != 0 || status.st_mode & access;
}

// The comparison with the real directory finds a missed write, but not a missed flush.
static void report_uninspectable_flush(void) {
  report_unsupported("flushed a file from a process that the recorder may not inspect");
}

void add_range(struct call *call, ino_t inode, int64_t from, int64_t to) {
  int64_t page = sysconf(_SC_PAGESIZE);
  struct range range = {inode, from / page * page, (to + page - 1) / page * page};
  struct range *last = call->range_count == 0 ? NULL : &call->ranges[call->range_count - 1];
  if (last != NULL && last->inode == inode && last->to == range.from) last->to = range.to;
  else if (call->range_count < LENGTH_OF(call->ranges)) call->ranges[call->range_count++] = range;
  else report_unsupported("flushed too many mappings with one msync");
}

// Handles one line of /proc/PID/maps. Returns how many bytes of the addresses `from` to `to` it maps.
static uint64_t add_mapping(struct call *call, char *line, uint64_t from, uint64_t to) {
  uint64_t start, end, offset, inode;
  char access[5], link[96], path[PATH_MAX];
  int name = 0;
  if (sscanf(line, "%" SCNx64 "-%" SCNx64 " %4s %" SCNx64 " %*s %" SCNu64 " %n", &start, &end, access,
             &offset, &inode, &name) != 5)
    return 0;
  if (from < start) from = start;
  if (to > end) to = end;
  if (from >= to) return 0;
  line[strcspn(line, "\n")] = '\0';
  sprintf(link, "/proc/%d/map_files/%" PRIx64 "-%" PRIx64, call->thread, start, end);
  // The kernel flushes neither a private mapping, nor a mapping of a read-only descriptor.
  if (access[3] == 's' && make_relative(line + name, path) && was_opened_for(link, S_IWUSR)) {
    // On overlayfs, the inode number in the line may differ from the one that `stat` gives.
    struct stat file;
    if (lstat(line + name, &file) == 0) inode = file.st_ino;
    if (call->range_count == 0) {
      strcpy(call->path, path);
      call->before.st_ino = inode;
    }
    add_range(call, inode, offset + from - start, offset + to - start);
  }
  return to - from;
}

static bool locate_addresses(struct call *call) {
  uint64_t page = sysconf(_SC_PAGESIZE), from = call->arguments[1];
  uint64_t unmapped = (call->arguments[2] + page - 1) / page * page, to = from + unmapped;
  if (from % page != 0 || (int)call->arguments[3] & ~(MS_SYNC | MS_INVALIDATE)) return false;
  char path[64], *line = NULL;
  size_t size = 0;
  sprintf(path, "/proc/%d/maps", call->thread);
  FILE *maps = fopen(path, "r");
  if (maps == NULL) {
    if (errno == EACCES) report_uninspectable_flush();
    return false;
  }
  while (unmapped > 0 && getline(&line, &size, maps) > 0) unmapped -= add_mapping(call, line, from, to);
  free(line);
  fclose(maps);
  call->flush_error = unmapped > 0 ? ENOMEM : 0;
  return call->range_count > 0;
}

static bool locate_file_system(struct call *call) {
  struct stat file;
  sprintf(call->file, "/proc/%d/fd/%d", call->thread, (int)call->arguments[1]);
  if (stat(call->file, &file) == 0)
    return file.st_dev == directory_device && was_opened_for(call->file, S_IRUSR | S_IWUSR);
  if (errno == EACCES) report_uninspectable_flush();
  return false;
}

bool locate_flush(struct call *call) {
  const struct syscall *syscall = call->syscall;
  strcpy(call->path, ".");
  memset(&call->before, 0, sizeof call->before);
  if (syscall->kind == MSYNC) return locate_addresses(call);
  if (syscall->kind == SYNC) return !syscall->fd || locate_file_system(call);
  if (locate_descriptor(call, (int)call->arguments[syscall->fd]))
    return was_opened_for(call->file, S_IRUSR | S_IWUSR);
  if (errno == EACCES) report_uninspectable_flush();
  return false;
}

void report_flushed_stores(const struct call *call) {
  report_stores(call->before.st_ino);
  for (unsigned i = 1; i < call->range_count; i++) report_stores(call->ranges[i].inode);
}

void report_flush(const struct call *call, const char *kind, int64_t first) {
  char text[96];
  if (call->range_count == 0)
    report((struct event){kind, call->before.st_ino, first, 0, call->path, call->flush, strlen(call->flush)});
  for (const struct range *range = call->ranges; range < call->ranges + call->range_count; range++) {
    size_t length = sprintf(text, "%s %" PRId64 " %" PRId64, call->flush, range->from, range->to);
    const char *path = range->inode == call->before.st_ino ? call->path : "";
    report((struct event){kind, range->inode, first, 0, path, text, length});
  }
}
