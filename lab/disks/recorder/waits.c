// Makes timed waits follow the program's clock. The tracer removes the timeout from a call, and interrupts
// the call when the clock reaches its deadline. A plain sleep does not enter the kernel at all.

#include "stepping.h"
#include <errno.h>
#include <linux/futex.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/select.h>
#include <sys/syscall.h>
#include <time.h>

// The results with which the kernel restarts an interrupted call. Only a tracer sees them.
enum { RESTART_FIRST = 512, RESTART_WITHOUT_HANDLER = 514, RESTART_BLOCK = 516 };
// A call that older C libraries do not name.
enum { EPOLL_PWAIT2 = 441 };
// Longer times would overflow.
static const int64_t seconds_max = 4000000000;

static const struct wait waits[] = {
    {SYS_futex, FUTEX, .time = 4, .result = -ETIMEDOUT},
    {SYS_epoll_pwait, TIMEOUT, .time = 4, MILLISECONDS},
    {EPOLL_PWAIT2, TIMEOUT, .time = 4},
    {SYS_ppoll, TIMEOUT, .time = 3},
    {SYS_pselect6, SELECT, .time = 5},
    {SYS_rt_sigtimedwait, TIMEOUT, .time = 3, .result = -EAGAIN},
    {SYS_nanosleep, SLEEP, .time = 1},
    {SYS_clock_nanosleep, SLEEP, .time = 3},
    {SYS_timerfd_settime, SET_TIMER, .time = 3},
    {SYS_setsockopt, SET_RECEIVE_TIMEOUT, .time = 4, TIMEVAL},
    {SYS_read, RECEIVE, .result = -EAGAIN},
    {SYS_readv, RECEIVE, .result = -EAGAIN},
    {SYS_recvfrom, RECEIVE, .result = -EAGAIN},
    {SYS_recvmsg, RECEIVE, .result = -EAGAIN},
    {SYS_accept, RECEIVE, .result = -EAGAIN},
    {SYS_accept4, RECEIVE, .result = -EAGAIN},
    {SYS_connect, CONNECT},
#if defined(__x86_64__)
    {SYS_epoll_wait, TIMEOUT, .time = 4, MILLISECONDS},
    {SYS_poll, TIMEOUT, .time = 3, MILLISECONDS},
    {SYS_select, SELECT, .time = 5, TIMEVAL},
#endif
};

const struct wait *wait_at(unsigned index) { return index < LENGTH_OF(waits) ? &waits[index] : NULL; }

// Returns a negative number if the time is infinite or invalid.
static int64_t read_ns(const struct task *task, uint64_t argument) {
  struct timespec time;
  if (task->wait->format == MILLISECONDS) return (int64_t)(int)argument * NS_PER_MS;
  if (!read_memory(task->id, argument, &time, sizeof time) || time.tv_sec < 0) return -1;
  if (time.tv_sec > seconds_max) time.tv_sec = seconds_max;
  return time.tv_sec * NS_PER_S + time.tv_nsec * (task->wait->format == TIMEVAL ? NS_PER_US : 1);
}

// A timerfd does not say which clock it has. But no machine has been up for half as long as the epoch.
static int64_t deadline_of(int64_t ns, bool is_absolute) {
  if (!is_absolute) return clock_ns() + ns;
  return ns > wall_offset_ns() / 2 ? ns - wall_offset_ns() : ns;
}

static void resume(struct task *task) {
  task->state = FREE;
  ptrace(PTRACE_CONT, task->id, 0, 0);
}

static void skip_call(struct task *task, int result) {
  set_result(task->id, result, false);
  resume(task);
}

static void run_call(struct task *task, int state) {
  task->state = state;
  ptrace(PTRACE_SYSCALL, task->id, 0, 0);
}

static void wait_until(struct task *task, int64_t deadline) {
  const struct wait *wait = task->wait;
  task->deadline = deadline;
  if (wait->kind == SLEEP) {
    task->state = HELD;
    return;
  }
  if (wait->time != 0) set_argument(task->id, wait->time, wait->format == MILLISECONDS ? -1 : 0);
  run_call(task, WAITS);
}

static void begin_timeout(struct task *task, bool is_absolute) {
  int64_t ns = read_ns(task, task->arguments[task->wait->time]);
  if (ns < 0 || (ns == 0 && !is_absolute)) resume(task);
  else if (is_absolute && deadline_of(ns, true) <= clock_ns()) skip_call(task, task->wait->result);
  else wait_until(task, deadline_of(ns, is_absolute));
}

static void begin_futex(struct task *task) {
  int command = task->arguments[2] & FUTEX_CMD_MASK;
  if (command == FUTEX_WAIT || command == FUTEX_WAIT_BITSET)
    begin_timeout(task, command == FUTEX_WAIT_BITSET);
  else resume(task);
}

static void begin_receive(struct task *task) {
  int64_t ns = receive_timeout(task->id, task->arguments[1]);
  if (ns > 0) wait_until(task, clock_ns() + ns);
  else resume(task);
}

static void take_receive_timeout(struct task *task) {
  const uint64_t *arguments = task->arguments;
  if ((int)arguments[2] != SOL_SOCKET || (int)arguments[3] != SO_RCVTIMEO) {
    resume(task);
    return;
  }
  set_receive_timeout(task->id, arguments[1], read_ns(task, arguments[4]));
  skip_call(task, 0);
}

static void take_timer(struct task *task) {
  const uint64_t *arguments = task->arguments;
  int64_t interval = read_ns(task, arguments[3]), ns = read_ns(task, arguments[3] + sizeof(struct timespec));
  int64_t deadline = ns <= 0 ? NEVER : deadline_of(ns, arguments[2] & TIMER_ABSTIME);
  if (!set_timer(task->process->id, arguments[1], deadline, interval)) {
    resume(task);
    return;
  }
  if (arguments[4] != 0)
    write_memory(task->process, arguments[4], &(struct itimerspec){0}, sizeof(struct itimerspec));
  skip_call(task, 0);
}

static size_t address_length(const struct task *task) {
  return task->dialled.sin6_family == AF_INET ? sizeof(struct sockaddr_in) : sizeof(struct sockaddr_in6);
}

// Lets a connection to a peer go to the relay. Java dials IPv4 addresses as IPv6 ones.
static void begin_connect(struct task *task) {
  size_t length = (socklen_t)task->arguments[3];
  memset(&task->dialled, 0, sizeof task->dialled);
  read_memory(task->id, task->arguments[2], &task->dialled,
              length < sizeof task->dialled ? length : sizeof task->dialled);
  struct sockaddr_in6 changed = task->dialled;
  bool is_mapped = changed.sin6_family == AF_INET6 && IN6_IS_ADDR_V4MAPPED(&changed.sin6_addr);
  char *host =
      is_mapped ? (char *)&changed.sin6_addr + 12 : (char *)&changed + offsetof(struct sockaddr_in, sin_addr);
  struct address address = {.port = changed.sin6_port};
  memcpy(&address.host, host, sizeof address.host);
  if ((!is_mapped && changed.sin6_family != AF_INET) || !redirect(&address)) {
    resume(task);
    return;
  }
  memcpy(host, &address.host, sizeof address.host);
  changed.sin6_port = address.port;
  write_memory(task->process, task->arguments[2], &changed, address_length(task));
  run_call(task, CONNECTS);
}

void on_wait_entry(const struct call *entry, const struct wait *wait) {
  struct task *task = task_of(entry->thread);
  if (task == NULL) return;
  task->wait = wait;
  memcpy(task->arguments, entry->arguments, sizeof task->arguments);
  if (wait->kind == CONNECT) begin_connect(task);
  else if (!has_own_clock) resume(task);
  else if (wait->kind == FUTEX) begin_futex(task);
  else if (wait->kind == RECEIVE) begin_receive(task);
  else if (wait->kind == SET_RECEIVE_TIMEOUT) take_receive_timeout(task);
  else if (wait->kind == SET_TIMER) take_timer(task);
  else begin_timeout(task, wait->number == SYS_clock_nanosleep && task->arguments[2] & TIMER_ABSTIME);
}

// After a timeout, `select` has emptied its three sets and its time.
static void clear_selection(const struct task *task) {
  static const char zeros[1 << 14];
  size_t bytes = ((unsigned)task->arguments[1] + NFDBITS - 1) / NFDBITS * sizeof(fd_mask);
  for (int set = 2; set <= 4; set++)
    if (task->arguments[set] != 0)
      write_memory(task->process, task->arguments[set], zeros, bytes < sizeof zeros ? bytes : sizeof zeros);
  write_memory(task->process, task->arguments[5], zeros, sizeof(struct timespec));
}

static void end_wait(const struct task *task) {
  const struct wait *wait = task->wait;
  int64_t result;
  if (wait->time != 0) set_argument(task->id, wait->time, task->arguments[wait->time]);
  if (!read_result(task->id, &result)) return;
  bool is_interrupted = result == -EINTR || (result <= -RESTART_FIRST && result >= -RESTART_BLOCK);
  if (task->state == EXPIRES && is_interrupted) {
    if (wait->kind == SELECT) clear_selection(task);
    set_result(task->id, wait->result, true);
  }
  // The kernel would continue the call without its timeout, and without stopping for the tracer.
  else if (result == -RESTART_BLOCK)
    set_result(task->id, -RESTART_WITHOUT_HANDLER, true);
}

bool on_wait_return(pid_t thread) {
  struct task *task = task_of(thread);
  if (task == NULL || task->state == FREE) return false;
  if (task->state == CONNECTS)
    write_memory(task->process, task->arguments[2], &task->dialled, address_length(task));
  else end_wait(task);
  resume(task);
  return true;
}

static bool has_deadline(const struct task *task) { return task->state == HELD || task->state == WAITS; }

int64_t next_deadline(void) {
  int64_t next = next_timer();
  for (const struct task *task = tasks; task != NULL; task = task->next)
    if (has_deadline(task) && task->deadline < next) next = task->deadline;
  return next;
}

void expire_waits(void) {
  int64_t now = clock_ns();
  expire_timers(now);
  for (struct task *task = tasks; task != NULL; task = task->next) {
    if (!has_deadline(task) || task->deadline > now) continue;
    if (task->state == HELD) skip_call(task, 0);
    else {
      task->state = EXPIRES;
      ptrace(PTRACE_INTERRUPT, task->id, 0, 0);
    }
  }
}
