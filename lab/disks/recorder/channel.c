// Sends events to the lab through a pipe, and reads the lab's controls from a file that is mapped into
// memory.
//
// An event is the line "KIND INODE FIRST SECOND PATH_BYTES DATA_BYTES", followed by the path and the data.
// If the event has a file's attributes, the line continues with " MODE UID:GID MODIFIED_MICROSECONDS".
#include "recorder.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

// The lab reads the pipe at intervals, so the pipe must hold the events of one interval.
enum { PIPE_BYTES = 1 << 20, INHERITED_DESCRIPTORS_MAX = 64 };

const volatile struct controls *controls;

static int events = -1;
static char queue[1 << 16];
static size_t queued;

static int open_argument(const char *argument, int flags) {
  return argument[0] == '/' ? open(argument, flags) : atoi(argument);
}

bool open_controls(const char *argument) {
  int fd = open_argument(argument, O_RDONLY);
  controls = mmap(NULL, sizeof *controls, PROT_READ, MAP_SHARED, fd, 0);
  return controls != MAP_FAILED && close(fd) == 0;
}

bool open_events(const char *argument) {
  events = open_argument(argument, O_WRONLY);
  if (events < 0) return false;
  fcntl(events, F_SETPIPE_SZ, PIPE_BYTES);
  return true;
}

void close_other_descriptors(void) {
  for (int fd = 0; fd < INHERITED_DESCRIPTORS_MAX; fd++)
    if (fd != events) close(fd);
}

void send_events(void) {
  for (size_t sent = 0; events >= 0 && sent < queued;) {
    ssize_t count = write(events, queue + sent, queued - sent);
    // The lab is gone. The kernel kills the program when the tracer exits.
    if (count < 0) _exit(1);
    sent += count;
  }
  queued = 0;
}

// Returns how many of `wanted` bytes fit into the queue. Empties a full queue first.
static size_t room_for(size_t wanted) {
  if (queued == sizeof queue) send_events();
  return wanted < sizeof queue - queued ? wanted : sizeof queue - queued;
}

static void append(const char *bytes, size_t length) {
  for (size_t done = 0, count; done < length; done += count, queued += count) {
    count = room_for(length - done);
    memcpy(queue + queued, bytes + done, count);
  }
}

static void append_head(const struct event *event) {
  char line[160];
  size_t path_length = event->path == NULL ? 0 : strlen(event->path);
  append(line, sprintf(line, "%s %ju %" PRId64 " %" PRId64 " %zu %zu", event->kind, (uintmax_t)event->inode,
                       event->first, event->second, path_length, event->length));
  const struct stat *file = event->after;
  if (file != NULL)
    append(line, sprintf(line, " %u %u:%u %" PRId64, file->st_mode, file->st_uid, file->st_gid,
                         (int64_t)(file->st_mtim.tv_sec * UINT64_C(1000000) + file->st_mtim.tv_nsec / 1000)));
  append("\n", 1);
  append(event->path, path_length);
}

void report(struct event event) {
  append_head(&event);
  append(event.data, event.length);
}

void report_bytes(struct event event, int fd) {
  bool is_complete = true;
  append_head(&event);
  for (size_t done = 0, count; done < event.length; done += count, queued += count) {
    count = room_for(event.length - done);
    is_complete &= pread(fd, queue + queued, count, event.first + done) == (ssize_t)count;
  }
  if (!is_complete) report_unsupported("wrote bytes that the recorder could not read back");
}

void report_unsupported(const char *what) {
  static const char *last;
  if (what == last) return;
  last = what;
  report((struct event){"unsupported", .data = what, .length = strlen(what)});
  send_events();
}

static int64_t fault_id, fault_count;

enum effect effect_on(const struct call *call, enum fault_call kind) {
  int64_t id = controls->fault_id;
  __atomic_thread_fence(__ATOMIC_ACQUIRE);
  if (id != fault_id) fault_count = 0;
  fault_id = id;
  if (id == 0 || controls->fault_call != kind) return NO_EFFECT;
  const char *path = (const char *)controls->fault_path;
  if (path[0] != '\0' && strncmp(path, call->path, PATH_MAX) != 0) return NO_EFFECT;
  bool has_two_steps = controls->fault_effect == SHORTEN_THEN_FAIL;
  if (++fault_count == controls->fault_nth + 1 && has_two_steps) return FAIL;
  if (fault_count != controls->fault_nth) return NO_EFFECT;
  if (kind == FAULT_ON_FLUSH) report_flush(call, "injection", id);
  else report((struct event){"injection", call->before.st_ino, id, .path = call->path});
  send_events();
  return has_two_steps ? SHORTEN : controls->fault_effect;
}

bool is_fault_active(void) { return fault_id != 0 && controls->fault_id == fault_id; }
