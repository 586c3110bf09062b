// With stepping, no time passes for the program, and no byte reaches it, until the lab says so. The tracer
// replaces the program's clock, ends its timed waits, and relays its connections.
#pragma once

#include "recorder.h"
#include <netinet/in.h>

enum { NS_PER_US = 1000, NS_PER_MS = 1000 * 1000, NS_PER_S = 1000 * 1000 * 1000 };
#define NEVER INT64_MAX

// stepping.c: the exchange with the lab. See ../stepper.ts.

enum message_kind { BEGIN, SKIP, RUN, QUIET, DIAL, ACCEPT, DATA, END, RESET, PROBLEM };

// False if the program keeps the machine's clock, and only its connections are relayed.
extern bool has_own_clock;

// Makes this process and its descendants run as soon as they wake, because the lab waits for each of their
// steps.
void prefer_short_turns(void);
bool begin_stepping(const char *socket_path);
// Call this whenever no thread has anything to report. Returns when one may have.
void step(void);
void send_message(enum message_kind kind, uint32_t connection, const void *data, size_t length);
// Tells the lab why the program may not follow its clock. `what` completes the sentence "The node …".
void report_problem(const char *what);

// tasks.c: the program's processes and threads.

struct process {
  struct process *next;
  pid_t id;
  int memory; // A descriptor of /proc/PID/mem, or -1.
  uint64_t vdso;
  unsigned tasks;
};

struct task {
  struct task *next;
  pid_t id;
  struct process *process;
  int stat; // A descriptor of /proc/PID/task/ID/stat.
  enum { FREE, HELD, WAITS, EXPIRES, CONNECTS } state;
  const struct wait *wait;
  uint64_t arguments[7];
  int64_t deadline; // Set while the thread is HELD or WAITS.
  struct sockaddr_in6 dialled;
};

extern struct process *processes;
extern struct task *tasks;

// Returns NULL if the thread has ended.
struct task *task_of(pid_t thread);
// Follows forks, execs and exits.
void track_status(pid_t thread, int status);
bool write_memory(const struct process *process, uint64_t address, const void *bytes, size_t length);
int64_t program_cpu_ns(void);
// Whether there was a moment during this call at which no thread could run.
bool is_asleep(void);

// clock.c: the program's clock.

void start_clock(int64_t wall_ns);
// Makes a process read the program's clock. Call it before the process has looked into its vDSO.
bool install_clock(struct process *process);
int64_t clock_ns(void);
int64_t wall_offset_ns(void);
void move_clock(int64_t ns);

// waits.c: the system calls that depend on time, and `connect`.

enum wait_kind { TIMEOUT, SLEEP, FUTEX, SELECT, RECEIVE, SET_RECEIVE_TIMEOUT, SET_TIMER, CONNECT };
enum time_format { TIMESPEC, TIMEVAL, MILLISECONDS };

struct wait {
  int number;
  enum wait_kind kind;
  int time; // The argument that gives the time, counted from 1. The call stops only if it is not zero.
  enum time_format format;
  int result; // What the call returns when its time is up.
};

// Returns NULL beyond the last one.
const struct wait *wait_at(unsigned index);
void on_wait_entry(const struct call *entry, const struct wait *wait);
// Returns false if the thread is not inside such a call.
bool on_wait_return(pid_t thread);
int64_t next_deadline(void);
// Ends the waits whose deadline has passed.
void expire_waits(void);

// timers.c: the timeouts that belong to a descriptor.

void set_receive_timeout(pid_t thread, int fd, int64_t ns);
// Returns 0 if the descriptor has none.
int64_t receive_timeout(pid_t thread, int fd);
// Takes over a timerfd. Returns false if it has to keep the machine's time.
bool set_timer(pid_t process, int fd, int64_t deadline, int64_t interval);
int64_t next_timer(void);
void expire_timers(int64_t now);

// relay.c: the program's connections.

// An IPv4 address and a port, in network byte order.
struct __attribute__((packed)) address {
  uint32_t host;
  uint16_t port;
};

// The lab numbers the peers in the order of these calls. Port 0 stands for all ports.
void add_peer(struct address peer);
// Replaces a peer's address with that of its listener. Returns false for any other address.
bool redirect(struct address *address);
void relay_message(enum message_kind kind, uint32_t connection, const char *data, size_t length);
// Moves bytes in both directions. Returns whether anything has happened.
bool relay(void);
