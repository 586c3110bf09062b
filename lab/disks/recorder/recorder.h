// The recorder runs a program, and reports every change and every flush below one directory. It needs no
// root: a seccomp filter stops the program at the system calls that may matter, and a tracer examines them
// through ptrace. An event is reported before its call returns to the program. Flushes are reported but not
// carried out, because the lab decides from the events which data is durable.
//
// It can also step the program's clock: see stepping.h.
//
// Requires Linux 5.3 or newer, on x86-64 or arm64.
#pragma once
#define _GNU_SOURCE
#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>
#include <sys/types.h>

#define LENGTH_OF(array) (sizeof(array) / sizeof((array)[0]))

// syscalls.c: the system calls that stop the program.

#define CHANGING_OPEN (O_CREAT | O_TRUNC | (O_TMPFILE & ~O_DIRECTORY))

enum kind {
  WRITE,
  TRUNCATE,
  ALLOCATE,
  MAP,
  OPEN,
  OPEN_UNCHANGED, // Allowed only if it changes no file. Its `flags` argument points to the flags.
  MKDIR,
  SYMLINK,
  REMOVE,
  RENAME,
  LINK,
  ATTRIBUTES,
  FSYNC,
  FDATASYNC,
  MSYNC,
  SYNC,
  UNSUPPORTED,
};

// Says which argument of a system call has which role. Arguments count from 1, and 0 means none.
struct syscall {
  int number;
  enum kind kind;
  int fd, path;         // The file. If both are set, the path is relative to the descriptor.
  int new_fd, new_path; // The new name, for a rename or a link.
  int offset;           // Where a write begins.
  int offset_pointer;   // The address of that offset, which the call advances.
  int length;           // The number of bytes to write.
  int vector;           // The address of an iovec array, whose length is the next argument.
  int flags;
  int xattr;          // The name of an extended attribute.
  bool no_follow;     // Whether a call that sets attributes acts on a symlink itself.
  unsigned only_with; // If set, the call stops only if it has one of these flags.
};

// In the filter's data, this marks an index into the table of waits.c.
enum { WAIT_INDEX = 0x100 };

bool install_filter(bool records, bool steps);
const struct syscall *syscall_at(unsigned index);

// Whole pages of a file.
struct range {
  ino_t inode;
  int64_t from, to;
};

// A system call on the recorded directory, from when its thread stops until the thread continues.
struct call {
  struct call *next;
  pid_t thread;
  unsigned filter_data;
  const struct syscall *syscall;
  uint64_t arguments[7]; // Counted from 1. Element 0 is always 0.
  enum { WAITING, BLOCKED, RUNNING, FLUSHING } state;
  char file[PATH_MAX + 64]; // A path at which the tracer can open the file.
  char path[PATH_MAX];      // Relative to the recorded directory.
  char new_path[PATH_MAX];
  struct stat before;      // The file before the call. All zeros if it did not exist.
  const char *flush;       // The name under which the call's flush is reported.
  struct range ranges[16]; // What the flush covers. Without any, it covers the whole file.
  unsigned range_count;
  int flush_error; // The error that the call returns after it has flushed.
  int64_t flush_ends_ms;
  bool has_run; // Whether the kernel has executed the call.
  bool is_shortened;
};

// thread.c: access to a stopped thread. Each function fails if the thread has been killed.

bool read_entry(struct call *call);
bool read_result(pid_t thread, int64_t *result);
bool set_result(pid_t thread, int64_t result, bool has_run);
// Arguments count from 1.
bool set_argument(pid_t thread, int argument, uint64_t value);
bool read_memory(pid_t thread, uint64_t address, void *buffer, size_t length);
bool read_string(pid_t thread, uint64_t address, char *buffer, size_t size);

// paths.c

extern dev_t directory_device;

bool set_directory(const char *path);
// Converts a canonical path into one that is relative to the directory. Fails if the path is outside.
bool make_relative(const char *canonical, char *relative);
// Sets `file`, `path`, `new_path` and `before`. Returns false if the call does not concern the directory.
bool locate(struct call *call);
// Like `locate`, for the file behind one of the thread's descriptors.
bool locate_descriptor(struct call *call, int fd);

// changes.c

// Reports what a successful call has changed. Sets `flush` if the call must also flush.
void report_change(struct call *call, int64_t result);
// Makes a write that is about to run stop after half of its bytes, until `end_shortening`.
void shorten(struct call *call);
void end_shortening(struct call *call);

// flushes.c

// Like `locate`, for a call that only flushes. Also sets `ranges` and `flush_error`.
bool locate_flush(struct call *call);
// Limits the call's flush to the pages that hold these bytes, and to those that were added before.
void add_range(struct call *call, ino_t inode, int64_t from, int64_t to);
// Reports the stores into the mapped files that the call is about to flush.
void report_flushed_stores(const struct call *call);
// Queues an event for each range of the flush. Its data is "NAME" or "NAME FROM TO".
void report_flush(const struct call *call, const char *kind, int64_t first);

// mappings.c: files that are mapped for writing.

void watch_mapping(const struct call *call);
// Marks a range that a call has changed, so that the next flush reports its pages again.
void invalidate_mapping(ino_t inode, int64_t offset, int64_t length);
// Reports the pages that have changed in one mapped file, or in all of them if `inode` is 0.
void report_stores(ino_t inode);

// channel.c: events to the lab, and controls from the lab. See ../channel.ts.

enum failure { WORKING, FULL, READ_ONLY };
enum fault_call { FAULT_ON_WRITE, FAULT_ON_FLUSH };
enum effect { NO_EFFECT, FAIL, SHORTEN, BLOCK, SHORTEN_THEN_FAIL };

struct controls {
  int64_t hold_flushes_ms;
  int64_t is_stalled;
  int64_t failure;
  int64_t is_bypassed; // Whether the next program runs without the tracer and the filter.
  int64_t fault_id;    // 0 if there is no fault. The lab writes it after the fields below.
  int64_t fault_call;
  int64_t fault_effect;
  int64_t fault_nth;
  char fault_path[PATH_MAX]; // Empty for all files.
};

struct event {
  const char *kind;
  ino_t inode;
  int64_t first, second; // The meaning depends on the kind.
  const char *path;
  const void *data;
  size_t length;
  const struct stat *after; // The file's attributes after a change.
};

extern const volatile struct controls *controls;

bool open_controls(const char *argument);
bool open_events(const char *argument);
void close_other_descriptors(void);
// Queues an event.
void report(struct event event);
// Queues the event with `length` bytes of a file as its data, read from the offset `event.first`.
void report_bytes(struct event event, int fd);
// Tells the lab that the record is incomplete. `what` completes the sentence "The node …".
void report_unsupported(const char *what);
void send_events(void);
// Counts a write or flush. Returns the effect of the injected fault if this call is its target.
enum effect effect_on(const struct call *call, enum fault_call kind);
// Whether the fault that `effect_on` last applied is still injected.
bool is_fault_active(void);

// tracer.c

_Noreturn void trace(bool steps);
