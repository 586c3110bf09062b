// The timeouts that the kernel would keep with a descriptor: that of a socket's reads, and that of a timerfd.

#include "stepping.h"
#include <poll.h>
#include <stdio.h>
#include <sys/timerfd.h>
#include <unistd.h>

// Calls that older C libraries do not name.
enum { PIDFD_OPEN = 434, PIDFD_GETFD = 438 };

// The tracer does not see a socket close, so a new one replaces the oldest.
static struct {
  ino_t inode;
  int64_t ns;
} sockets[4096];
static size_t socket_count;

static struct timer {
  pid_t process; // 0 if the entry is free.
  int fd;
  int64_t deadline, interval;
} timers[256];

// Returns 0 unless the descriptor is a socket.
static ino_t socket_of(pid_t thread, int fd) {
  char path[64];
  struct stat file;
  sprintf(path, "/proc/%d/fd/%d", thread, fd);
  return stat(path, &file) == 0 && S_ISSOCK(file.st_mode) ? file.st_ino : 0;
}

static int64_t *timeout_of(ino_t inode) {
  for (size_t i = 0; inode != 0 && i < socket_count && i < LENGTH_OF(sockets); i++)
    if (sockets[i].inode == inode) return &sockets[i].ns;
  return NULL;
}

void set_receive_timeout(pid_t thread, int fd, int64_t ns) {
  ino_t inode = socket_of(thread, fd);
  if (inode == 0) return;
  if (timeout_of(inode) == NULL) sockets[socket_count++ % LENGTH_OF(sockets)].inode = inode;
  *timeout_of(inode) = ns;
}

int64_t receive_timeout(pid_t thread, int fd) {
  const int64_t *ns = socket_count == 0 ? NULL : timeout_of(socket_of(thread, fd));
  return ns == NULL ? 0 : *ns;
}

// Makes the kernel's timer expire at once, or stops it. A lasting copy of the descriptor would keep it open.
static bool set_in_kernel(pid_t process, int fd, bool expires) {
  int handle = syscall(PIDFD_OPEN, process, 0), copy = syscall(PIDFD_GETFD, handle, fd, 0);
  struct itimerspec time = {.it_value.tv_nsec = expires};
  bool is_set = timerfd_settime(copy, TFD_TIMER_ABSTIME, &time, NULL) == 0;
  // The expiry comes from an interrupt. The program may read it first, so this waits for a millisecond at
  // most.
  if (is_set && expires) poll(&(struct pollfd){copy, POLLIN}, 1, 1);
  close(copy);
  close(handle);
  return is_set;
}

bool set_timer(pid_t process, int fd, int64_t deadline, int64_t interval) {
  struct timer *entry = NULL;
  for (struct timer *timer = timers; timer < timers + LENGTH_OF(timers); timer++) {
    if (timer->process == process && timer->fd == fd) timer->process = 0;
    if (timer->process == 0) entry = timer;
  }
  if (entry == NULL || !set_in_kernel(process, fd, false)) {
    report_problem("waits with a timerfd, which the lab cannot reach here");
    return false;
  }
  if (deadline != NEVER) *entry = (struct timer){process, fd, deadline, interval};
  return true;
}

int64_t next_timer(void) {
  int64_t next = NEVER;
  for (const struct timer *timer = timers; timer < timers + LENGTH_OF(timers); timer++)
    if (timer->process != 0 && timer->deadline < next) next = timer->deadline;
  return next;
}

void expire_timers(int64_t now) {
  for (struct timer *timer = timers; timer < timers + LENGTH_OF(timers); timer++) {
    if (timer->process == 0 || timer->deadline > now) continue;
    if (!set_in_kernel(timer->process, timer->fd, true) || timer->interval <= 0) timer->process = 0;
    else timer->deadline += ((now - timer->deadline) / timer->interval + 1) * timer->interval;
  }
}
