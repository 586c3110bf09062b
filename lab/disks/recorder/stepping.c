// Takes the lab's commands from a Unix socket, runs the program's clock, and reports when the program is
// quiet: no thread can run, and the relay has nothing to move.
//
// A message in either direction is a `struct header`, followed by its data. ../stepper.ts describes each
// kind.

#include "stepping.h"
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

enum {
  // The clock stops at each deadline, but at most this often.
  STEP_NS_MIN = 500 * NS_PER_US,
  // Runtimes sleep for microseconds in the middle of their work. Such a wait ends even if the clock is
  // stopped,
  // until these waits have taken the allowance. Each run of the clock renews that.
  SHORT_WAIT_NS = 200 * NS_PER_US,
  ALLOWANCE_NS = 5 * NS_PER_MS,
  // A thread may spin until the next millisecond. So each time that the program has used this much CPU time
  // without
  // becoming quiet, its clock moves by one.
  SPIN_NS = 50 * NS_PER_MS,
  // The pause between two looks at a busy program grows from the first of these to the second.
  PAUSE_NS_MIN = 30 * NS_PER_US,
  PAUSE_NS_MAX = 2 * NS_PER_MS,
  TURN_NS = 500 * NS_PER_US,
  RELAY_ROUNDS_MAX = 16,
};

struct header {
  uint32_t kind, connection, length;
};

bool has_own_clock;

static int lab, child_signals;
static char output[1 << 17];
static size_t output_length;

// The state of the command RUN.
static bool is_running;
static int64_t left_ns, allowance_ns = ALLOWANCE_NS, pause_ns, spin_began_ns;

// If the lab is gone, the tracer exits, and the kernel kills the program.
static void flush_output(void) {
  for (size_t sent = 0; sent < output_length;) {
    ssize_t count = send(lab, output + sent, output_length - sent, MSG_NOSIGNAL);
    if (count < 0) _exit(1);
    sent += count;
  }
  output_length = 0;
}

void send_message(enum message_kind kind, uint32_t connection, const void *data, size_t length) {
  struct header header = {kind, connection, length};
  if (output_length + sizeof header + length > sizeof output) flush_output();
  memcpy(output + output_length, &header, sizeof header);
  if (length > 0) memcpy(output + output_length + sizeof header, data, length);
  output_length += sizeof header + length;
}

void report_problem(const char *what) { send_message(PROBLEM, 0, what, strlen(what)); }

static void receive(void *buffer, size_t length) {
  for (size_t done = 0; done < length;) {
    ssize_t count = read(lab, (char *)buffer + done, length - done);
    if (count <= 0) _exit(1);
    done += count;
  }
}

static void begin(const char *data, size_t length, int64_t wall_ns) {
  has_own_clock = wall_ns != 0;
  start_clock(wall_ns);
  for (size_t at = sizeof wall_ns; at < length; at += sizeof(struct address)) {
    struct address peer;
    memcpy(&peer, data + at, sizeof peer);
    add_peer(peer);
  }
}

static void resume_program(void) {
  pause_ns = PAUSE_NS_MIN;
  spin_began_ns = -1;
}

// Returns whether anything has moved. A program that writes without a pause must still get its commands.
static bool relay_all(void) {
  int rounds = 0;
  while (rounds < RELAY_ROUNDS_MAX && relay()) rounds++;
  return rounds > 0;
}

static void take_command(void) {
  struct header header;
  receive(&header, sizeof header);
  char *data = calloc(1, header.length + sizeof(int64_t));
  if (data == NULL) _exit(1);
  receive(data, header.length);
  int64_t ns;
  memcpy(&ns, data, sizeof ns);
  if (header.kind == BEGIN) begin(data, header.length, ns);
  else if (header.kind == SKIP) move_clock(ns);
  else if (header.kind == RUN) {
    is_running = true;
    left_ns = ns;
    relay_all();
    resume_program();
  } else relay_message(header.kind, header.connection, data, header.length);
  if ((header.kind == SKIP || header.kind == RUN) && ns > 0) allowance_ns = ALLOWANCE_NS;
  free(data);
}

void prefer_short_turns(void) {
  // The kernel's `struct sched_attr`, with the ordinary policy. Kernels before 6.12 ignore the length of a
  // turn.
  struct {
    uint32_t size, policy;
    uint64_t flags;
    int32_t nice;
    uint32_t priority;
    uint64_t turn_ns, deadline, period;
  } attributes = {sizeof attributes, .nice = getpriority(PRIO_PROCESS, 0), .turn_ns = TURN_NS};
  syscall(SYS_sched_setattr, 0, &attributes, 0);
  prctl(PR_SET_TIMERSLACK, 1, 0, 0, 0);
}

bool begin_stepping(const char *socket_path) {
  struct sockaddr_un address = {AF_UNIX};
  strncpy(address.sun_path, socket_path, sizeof address.sun_path - 1);
  lab = socket(AF_UNIX, SOCK_STREAM, 0);
  if (connect(lab, (struct sockaddr *)&address, sizeof address) != 0) return false;
  sigset_t child_signal;
  sigemptyset(&child_signal);
  sigaddset(&child_signal, SIGCHLD);
  child_signals = signalfd(-1, &child_signal, SFD_NONBLOCK);
  // Each thread and each connection takes a descriptor.
  struct rlimit files;
  if (getrlimit(RLIMIT_NOFILE, &files) == 0)
    setrlimit(RLIMIT_NOFILE, &(struct rlimit){files.rlim_max, files.rlim_max});
  take_command();
  return child_signals >= 0;
}

static void pass_time(int64_t ns) {
  move_clock(ns);
  expire_waits();
  resume_program();
}

// Moves the clock of a quiet program towards its next deadline, or ends the run.
static void on_quiet(void) {
  int64_t until_ns = next_deadline() - clock_ns();
  if (until_ns < 0) until_ns = 0;
  if (until_ns <= SHORT_WAIT_NS && until_ns < allowance_ns) {
    allowance_ns -= until_ns + NS_PER_US;
    left_ns -= until_ns;
    pass_time(until_ns);
  } else if (until_ns <= left_ns && left_ns > 0) {
    int64_t ns = until_ns > STEP_NS_MIN ? until_ns : STEP_NS_MIN;
    left_ns -= ns;
    pass_time(ns);
  } else {
    // Even a program that counts microseconds sees another time at its next input.
    move_clock(left_ns > NS_PER_US ? left_ns : NS_PER_US);
    int64_t times[] = {clock_ns() + wall_offset_ns(), next_deadline() - clock_ns()};
    send_message(QUIET, 0, times, sizeof times);
    flush_output();
    is_running = false;
  }
}

static void on_busy(void) {
  pause_ns += pause_ns / 4;
  if (pause_ns < PAUSE_NS_MAX) return;
  pause_ns = PAUSE_NS_MAX;
  int64_t used_ns = program_cpu_ns();
  if (spin_began_ns < 0) spin_began_ns = used_ns;
  if (used_ns - spin_began_ns < SPIN_NS) return;
  spin_began_ns = used_ns;
  move_clock(NS_PER_MS);
  expire_waits();
}

// Returns false if the time has passed without a command or a thread's report.
static bool await_event(int64_t ns) {
  struct pollfd inputs[] = {{lab, POLLIN}, {child_signals, POLLIN}};
  struct signalfd_siginfo signal;
  if (ppoll(inputs, LENGTH_OF(inputs), ns == NEVER ? NULL : &(struct timespec){0, ns}, NULL) <= 0)
    return false;
  if (inputs[1].revents != 0 && read(child_signals, &signal, sizeof signal) < 0) _exit(1);
  if (inputs[0].revents != 0) take_command();
  return true;
}

void step(void) {
  if (!is_running) {
    await_event(NEVER);
    return;
  }
  if (await_event(pause_ns)) return;
  if (!is_asleep()) on_busy();
  else if (!relay_all()) on_quiet();
}
