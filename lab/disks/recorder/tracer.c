// The tracer's main loop. It lets only one call change the directory at a time, so that the events have the
// order in which the changes took effect. Each change is reported between a "begin" and an "end" event. If
// "end" is missing, the thread was killed during the call, and the change may have happened in part.
#include "stepping.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

// How often the tracer rereads the controls and the clock while it holds a call.
static const struct timespec poll_interval = {0, 1000 * 1000};

// The calls whose threads are stopped or running inside the call, oldest first.
static struct call *calls;
static struct call *running;

static int64_t now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

// Returns the link that points to the thread's call, or the end of the list if it has none.
static struct call **link_to(pid_t thread) {
  struct call **link = &calls;
  while (*link != NULL && (*link)->thread != thread) link = &(*link)->next;
  return link;
}

static void forget(struct call *call) {
  *link_to(call->thread) = call->next;
  if (running == call) running = NULL;
  free(call);
}

static void release(struct call *call) {
  send_events();
  ptrace(PTRACE_CONT, call->thread, 0, 0);
  forget(call);
}

static void refuse(struct call *call, int error) {
  set_result(call->thread, -error, call->has_run);
  release(call);
}

static void begin_flush(struct call *call) {
  report((struct event){"begin-flush", .first = call->thread});
  call->state = FLUSHING;
  call->flush_ends_ms = now_ms() + controls->hold_flushes_ms;
}

static void end_flush(struct call *call) {
  // read_result and set_result fail if the thread has been killed. Its flush must then have no effect.
  int64_t result;
  if (call->has_run ? read_result(call->thread, &result)
                    : set_result(call->thread, -call->flush_error, call->has_run))
    report_flush(call, "flush", call->thread);
  release(call);
}

static void run(struct call *call) {
  report(
      (struct event){"begin", .path = call->path, .data = call->new_path, .length = strlen(call->new_path)});
  send_events();
  call->state = RUNNING;
  running = call;
  ptrace(PTRACE_SYSCALL, call->thread, 0, 0);
}

static void proceed(struct call *call) {
  if (call->flush != NULL) begin_flush(call);
  else run(call);
}

// Applies the injected fault if this call is its target. Otherwise the call proceeds.
static void proceed_unless_faulty(struct call *call) {
  enum effect effect = NO_EFFECT;
  if (call->flush != NULL) {
    report_flushed_stores(call);
    effect = effect_on(call, FAULT_ON_FLUSH);
  } else if (call->syscall->kind == WRITE) effect = effect_on(call, FAULT_ON_WRITE);
  if (effect == SHORTEN) shorten(call);
  if (effect == FAIL) refuse(call, call->flush != NULL ? EIO : ENOSPC);
  else if (effect == BLOCK) call->state = BLOCKED;
  else proceed(call);
}

static bool creates(const struct call *call) {
  enum kind kind = call->syscall->kind;
  return (kind == OPEN || kind == MKDIR || kind == SYMLINK) && call->before.st_ino == 0;
}

// Whether the call needs a working disk. Opening an existing file, for example, does not.
static bool uses_disk(const struct call *call) {
  const struct syscall *syscall = call->syscall;
  if (syscall->kind == OPEN && (!syscall->flags || call->arguments[syscall->flags] & (O_TRUNC | O_DIRECTORY)))
    return true;
  if (syscall->kind == OPEN || syscall->kind == MKDIR || syscall->kind == SYMLINK) return creates(call);
  return syscall->kind != MAP;
}

static void begin(struct call *call) {
  enum kind kind = call->syscall->kind;
  if (controls->failure == READ_ONLY && uses_disk(call)) refuse(call, EROFS);
  else if (controls->failure == FULL && (kind == WRITE || kind == ALLOCATE || creates(call)))
    refuse(call, ENOSPC);
  else proceed_unless_faulty(call);
}

static bool may_begin(const struct call *call) {
  return running == NULL && !(controls->is_stalled && uses_disk(call));
}

static const char *flush_of(enum kind kind) {
  switch (kind) {
  case FSYNC: return "fsync";
  case FDATASYNC: return "fdatasync";
  case MSYNC: return "msync";
  case SYNC: return "sync";
  default: return NULL;
  }
}

// The call fails as on an older kernel, and glibc, Go and Rust then use `openat`.
static void refuse_if_changing(const struct call *call) {
  uint64_t flags;
  uint64_t address = call->arguments[call->syscall->flags];
  if (!read_memory(call->thread, address, &flags, sizeof flags) || flags & CHANGING_OPEN)
    set_result(call->thread, -ENOSYS, call->has_run);
}

static void on_entry(pid_t thread) {
  // Most calls are writes to sockets. They are examined in this buffer, and need no allocation.
  static struct call entry;
  entry.thread = thread;
  if (!read_entry(&entry)) {
    // Any error other than a killed thread means that the kernel is too old.
    if (errno != ESRCH) _exit(1);
    return;
  }
  if (entry.filter_data & WAIT_INDEX) {
    on_wait_entry(&entry, wait_at(entry.filter_data & ~WAIT_INDEX));
    return;
  }
  enum kind kind = entry.syscall->kind;
  entry.flush = flush_of(kind);
  if (kind == UNSUPPORTED) report_unsupported("used asynchronous I/O (io_submit) or 32-bit code");
  if (kind == OPEN_UNCHANGED) refuse_if_changing(&entry);
  if (kind == UNSUPPORTED || kind == OPEN_UNCHANGED || !locate(&entry)) {
    ptrace(PTRACE_CONT, thread, 0, 0);
    return;
  }
  struct call *call = malloc(sizeof *call);
  if (call == NULL) _exit(1);
  *call = entry;
  *link_to(thread) = call;
  if (may_begin(call)) begin(call);
}

static void on_return(struct call *call) {
  int64_t result;
  end_shortening(call);
  if (!read_result(call->thread, &result)) return;
  call->has_run = true;
  if (result >= 0) report_change(call, result);
  // If the thread has been killed meanwhile, its files may have been closed before they were examined.
  if (!read_result(call->thread, &result)) return;
  report((struct event){.kind = "end"});
  running = NULL;
  if (call->flush != NULL) proceed_unless_faulty(call);
  else release(call);
}

static void on_status(pid_t thread, int status, bool steps) {
  int signal = WSTOPSIG(status), event = status >> 16;
  struct call *call = *link_to(thread);
  bool is_return = WIFSTOPPED(status) && signal == (SIGTRAP | 0x80);
  if (steps) track_status(thread, status);
  if (steps && is_return && on_wait_return(thread)) return;
  if (call != NULL && is_return) {
    on_return(call);
    return;
  }
  // The thread was killed, or another thread has called `exec` and taken over its ID.
  if (call != NULL) forget(call);
  if (!WIFSTOPPED(status)) return;
  if (event == PTRACE_EVENT_SECCOMP) on_entry(thread);
  // A thread that was paused with SIGSTOP stays paused until SIGCONT.
  else if (event == PTRACE_EVENT_STOP && signal != SIGTRAP) ptrace(PTRACE_LISTEN, thread, 0, 0);
  else ptrace(PTRACE_CONT, thread, 0, event == 0 ? signal : 0);
}

// Advances every call that can advance. Returns whether a call is waiting for the clock or the controls.
static bool advance(void) {
  for (struct call *call = calls, *next; call != NULL; call = next) {
    next = call->next;
    if (call->state == BLOCKED && !is_fault_active()) call->state = WAITING;
    if (call->state != WAITING || !may_begin(call)) continue;
    // Other calls may have changed the directory while this one was waiting.
    if (call->has_run || locate(call)) begin(call);
    else release(call);
  }
  bool is_holding = false;
  for (struct call *call = calls, *next; call != NULL; call = next) {
    next = call->next;
    if (call->state == FLUSHING && !controls->is_stalled && now_ms() >= call->flush_ends_ms) end_flush(call);
    else is_holding |= call->state != RUNNING && (call->state != WAITING || running == NULL);
  }
  return is_holding;
}

void trace(bool steps) {
  sigset_t child_signal;
  sigemptyset(&child_signal);
  sigaddset(&child_signal, SIGCHLD);
  sigprocmask(SIG_BLOCK, &child_signal, NULL);
  for (;;) {
    int status;
    bool is_holding = advance();
    pid_t thread = waitpid(-1, &status, __WALL | (is_holding || steps ? WNOHANG : 0));
    if (thread > 0) on_status(thread, status, steps);
    else if (thread == 0 && steps) step();
    else if (thread == 0) sigtimedwait(&child_signal, NULL, &poll_interval);
    else if (errno == ECHILD) break;
  }
  report((struct event){.kind = "exit"});
  send_events();
  _exit(0);
}
