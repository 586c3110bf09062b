// The processes and threads of a stepped program, and whether they all sleep.

#include "stepping.h"
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

struct process *processes;
struct task *tasks;

static void *allocate(size_t size) {
  void *memory = calloc(1, size);
  if (memory == NULL) _exit(1);
  return memory;
}

bool write_memory(const struct process *process, uint64_t address, const void *bytes, size_t length) {
  return pwrite(process->memory, bytes, length, address) == (ssize_t)length;
}

// A descriptor belongs to one address space, so each `exec` needs a new one.
static bool attach(struct process *process) {
  char path[64];
  sprintf(path, "/proc/%d/mem", process->id);
  if (process->memory >= 0) close(process->memory);
  process->memory = open(path, O_RDWR);
  return process->memory >= 0 && (!has_own_clock || install_clock(process));
}

// Returns 0 if the thread has ended.
static pid_t process_id_of(pid_t thread) {
  char path[64], status[512] = "";
  sprintf(path, "/proc/%d/status", thread);
  int fd = open(path, O_RDONLY);
  const char *field = read(fd, status, sizeof status - 1) > 0 ? strstr(status, "\nTgid:") : NULL;
  close(fd);
  return field == NULL ? 0 : atoi(field + strlen("\nTgid:"));
}

static struct process *process_with(pid_t id) {
  for (struct process *process = processes; process != NULL; process = process->next)
    if (process->id == id) return process;
  struct process *process = allocate(sizeof *process);
  *process = (struct process){.next = processes, .id = id, .memory = -1};
  attach(process);
  return processes = process;
}

static struct task **link_to(pid_t thread) {
  struct task **link = &tasks;
  while (*link != NULL && (*link)->id != thread) link = &(*link)->next;
  return link;
}

struct task *task_of(pid_t thread) {
  struct task **link = link_to(thread);
  if (*link != NULL) return *link;
  pid_t id = process_id_of(thread);
  if (id == 0) return NULL;
  char path[64];
  sprintf(path, "/proc/%d/task/%d/stat", id, thread);
  struct task *task = allocate(sizeof *task);
  *task = (struct task){.id = thread, .process = process_with(id), .stat = open(path, O_RDONLY)};
  task->process->tasks++;
  return *link = task;
}

static void remove_task(pid_t thread) {
  struct task **link = link_to(thread), *task = *link;
  if (task == NULL) return;
  struct process *process = task->process, **process_link = &processes;
  *link = task->next;
  close(task->stat);
  free(task);
  if (--process->tasks > 0) return;
  while (*process_link != process) process_link = &(*process_link)->next;
  *process_link = process->next;
  close(process->memory);
  free(process);
}

void track_status(pid_t thread, int status) {
  if (!WIFSTOPPED(status)) {
    remove_task(thread);
    return;
  }
  struct task *task = task_of(thread);
  int event = status >> 16;
  unsigned long other;
  bool has_child = event == PTRACE_EVENT_CLONE || event == PTRACE_EVENT_FORK || event == PTRACE_EVENT_VFORK;
  if (task == NULL || (!has_child && event != PTRACE_EVENT_EXEC)) return;
  if (ptrace(PTRACE_GETEVENTMSG, thread, 0, &other) != 0) return;
  // A new thread can run, and so counts, before it has reported anything.
  if (has_child) {
    task_of(other);
    return;
  }
  // The thread that has called `exec` takes over the ID of the first one.
  if ((pid_t)other != thread) remove_task(other);
  task->state = FREE;
  if (!attach(task->process)) report_problem("runs on a kernel that does not let the lab replace its clock");
}

int64_t program_cpu_ns(void) {
  int64_t sum = 0;
  for (const struct process *process = processes; process != NULL; process = process->next) {
    clockid_t clock;
    struct timespec used;
    if (clock_getcpuclockid(process->id, &clock) == 0 && clock_gettime(clock, &used) == 0)
      sum += used.tv_sec * NS_PER_S + used.tv_nsec;
  }
  return sum;
}

static bool can_run(const struct task *task) {
  char stat[96];
  ssize_t length = task->state == HELD ? 0 : pread(task->stat, stat, sizeof stat, 0);
  // The state follows the thread's name, which is in parentheses.
  const char *name_end = length > 0 ? memrchr(stat, ')', length) : NULL;
  return name_end != NULL && (name_end[2] == 'R' || name_end[2] == 'D');
}

// The threads are examined one by one. One that wakes an earlier one meanwhile has used CPU time for that.
bool is_asleep(void) {
  int64_t used = program_cpu_ns();
  for (struct task **link = &tasks, *task; (task = *link) != NULL; link = &task->next) {
    if (!can_run(task)) continue;
    // The same thread is likely to be running next time.
    *link = task->next;
    task->next = tasks;
    tasks = task;
    return false;
  }
  siginfo_t report = {0};
  waitid(P_ALL, 0, &report, WEXITED | WSTOPPED | WNOHANG | WNOWAIT | __WALL);
  return report.si_pid == 0 && program_cpu_ns() == used;
}
