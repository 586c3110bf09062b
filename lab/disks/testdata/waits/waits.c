// Each thread waits in its own way, for 100 ms at a time. After its first three waits, it prints its name and
// the milliseconds that each clock has counted.

#define _GNU_SOURCE
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

static const struct timespec period = {0, 100 * 1000 * 1000};
static int pair[2];

static struct timespec after_period(clockid_t clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  long ns = time.tv_nsec + period.tv_nsec;
  return (struct timespec){time.tv_sec + ns / 1000000000, ns % 1000000000};
}

// Each returns whether it has ended as a timeout does.
static int by_sleep(void) { return nanosleep(&period, NULL) == 0; }

static int by_deadline(void) {
  struct timespec end = after_period(CLOCK_MONOTONIC);
  return clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL) == 0;
}

static int by_condition(void) {
  pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
  pthread_cond_t condition = PTHREAD_COND_INITIALIZER;
  struct timespec end = after_period(CLOCK_REALTIME);
  pthread_mutex_lock(&mutex);
  return pthread_cond_timedwait(&condition, &mutex, &end) == ETIMEDOUT;
}

static int by_poll(void) { return poll(&(struct pollfd){pair[0], POLLIN}, 1, 100) == 0; }

static int by_epoll(void) { return epoll_wait(epoll_create1(0), &(struct epoll_event){0}, 1, 100) == 0; }

static int by_select(void) {
  fd_set set;
  FD_ZERO(&set);
  FD_SET(pair[0], &set);
  return select(pair[0] + 1, &set, NULL, NULL, &(struct timeval){0, 100 * 1000}) == 0 &&
         !FD_ISSET(pair[0], &set);
}

static int by_signal(void) {
  sigset_t none;
  sigemptyset(&none);
  return sigtimedwait(&none, NULL, &period) < 0 && errno == EAGAIN;
}

static int by_socket(void) {
  char byte;
  setsockopt(pair[1], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 100 * 1000}, sizeof(struct timeval));
  return read(pair[1], &byte, 1) < 0 && errno == EAGAIN;
}

static int by_timerfd(void) {
  static int timer;
  long long count;
  if (timer == 0)
    timerfd_settime(timer = timerfd_create(CLOCK_MONOTONIC, 0), 0, &(struct itimerspec){period, period},
                    NULL);
  return read(timer, &count, sizeof count) == sizeof count && count == 1;
}

static const struct way {
  const char *name;
  int (*wait)(void);
} ways[] = {{"sleep", by_sleep},   {"deadline", by_deadline}, {"condition", by_condition},
            {"poll", by_poll},     {"epoll", by_epoll},       {"select", by_select},
            {"signal", by_signal}, {"socket", by_socket},     {"timerfd", by_timerfd}};

static long long monotonic_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

static long long wall_ms(void) {
  struct timeval now;
  gettimeofday(&now, NULL);
  return now.tv_sec * 1000LL + now.tv_usec / 1000;
}

static void *wait_three_times(void *argument) {
  const struct way *way = argument;
  long long monotonic = monotonic_ms(), wall = wall_ms();
  if (way->wait() && way->wait() && way->wait())
    dprintf(1, "%s %lld %lld\n", way->name, monotonic_ms() - monotonic, wall_ms() - wall);
  return NULL;
}

int main(void) {
  if (socketpair(AF_UNIX, SOCK_STREAM, 0, pair) != 0) return 1;
  pthread_t thread;
  for (unsigned i = 0; i < sizeof ways / sizeof *ways; i++)
    pthread_create(&thread, NULL, wait_three_times, (void *)&ways[i]);
  pause();
}
