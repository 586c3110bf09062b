// Usage: recorder [--disk DIRECTORY EVENTS CONTROL] [--step SOCKET] -- PROGRAM [ARGUMENT...]
//
// EVENTS is a pipe and CONTROL is a file. Each is given as a path, or as the number of an open descriptor.
//
// This process becomes PROGRAM, so the program's process ID, signals and exit code are the same as without
// the recorder. The tracer is a detached process in its own session. If it were in the program's process
// group, a pause of the program would stop the tracer too.
#include "stepping.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

enum { EXIT_RECORDER = 125, EXIT_NOT_FOUND = 127 };

static _Noreturn void fail(const char *what) {
  fprintf(stderr, "recorder: %s: %s\n", what, strerror(errno));
  _exit(EXIT_RECORDER);
}

// The words after each option, or NULL.
struct options {
  char **disk, **step;
};

static _Noreturn void run_tracer(pid_t program, struct options options, int to_program, int from_program) {
  // EXITKILL kills the program if the tracer dies. Without a tracer, its filtered calls would fail.
  const long flags = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL | PTRACE_O_TRACECLONE |
                     PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC;
  pid_t self = getpid();
  char byte;
  setsid();
  // The program runs as the same user. This denies it access to the tracer's memory and descriptors.
  prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
  if (options.disk && !set_directory(options.disk[0])) fail(options.disk[0]);
  if (options.disk && !open_events(options.disk[1])) fail("cannot open the channel to the lab");
  if (write(to_program, &self, sizeof self) < 0 || read(from_program, &byte, 1) != 1) _exit(EXIT_RECORDER);
  if (ptrace(PTRACE_SEIZE, program, 0, flags) != 0) fail("ptrace was refused");
  if (write(to_program, "", 1) != 1) _exit(EXIT_RECORDER);
  close_other_descriptors();
  // The program waits in its `exec` until the tracer is ready.
  if (options.step && !begin_stepping(options.step[0])) _exit(EXIT_RECORDER);
  trace(options.step != NULL);
}

// Starts the tracer, and returns when it has attached to this process.
static void start_tracer(struct options options) {
  int to_program[2], to_tracer[2];
  pid_t program = getpid(), tracer;
  char byte;
  if (pipe2(to_program, O_CLOEXEC) != 0 || pipe2(to_tracer, O_CLOEXEC) != 0) fail("pipe");
  // Fork twice, so that the program has no child that it does not expect.
  pid_t child = fork();
  if (child < 0) fail("fork");
  if (child == 0) {
    pid_t grandchild = fork();
    if (grandchild < 0) fail("fork");
    if (grandchild > 0) _exit(0);
    close(to_tracer[1]);
    run_tracer(program, options, to_program[1], to_tracer[0]);
  }
  waitpid(child, NULL, 0);
  close(to_program[1]);
  if (read(to_program[0], &tracer, sizeof tracer) != sizeof tracer) _exit(EXIT_RECORDER);
  // With the Yama security module, as on Ubuntu, only ancestors may trace a process without this permission.
  prctl(PR_SET_PTRACER, tracer, 0, 0, 0);
  if (write(to_tracer[1], "", 1) != 1 || read(to_program[0], &byte, 1) != 1) _exit(EXIT_RECORDER);
}

// Takes an option with this many words from the front of the arguments.
static char **take_option(char ***arguments, char **end, const char *name, int count) {
  char **words = *arguments + 1;
  if (end - words <= count || strcmp(**arguments, name) != 0) return NULL;
  *arguments = words + count;
  return words;
}

int main(int count, char **arguments) {
  char **end = arguments++ + count;
  struct options options;
  options.disk = take_option(&arguments, end, "--disk", 3);
  options.step = take_option(&arguments, end, "--step", 1);
  char **program = take_option(&arguments, end, "--", 0), **disk = options.disk;
  if (program == NULL) {
    fputs("usage: recorder [--disk DIRECTORY EVENTS CONTROL] [--step SOCKET] -- PROGRAM [ARGUMENT...]\n",
          stderr);
    return EXIT_RECORDER;
  }
  if (disk && !open_controls(disk[2])) fail("cannot open the channel to the lab");
  if (disk && controls->is_bypassed) options.disk = NULL;
  if (options.step) prefer_short_turns();
  if (options.disk || options.step) {
    start_tracer(options);
    if (!install_filter(options.disk != NULL, options.step != NULL)) fail("the seccomp filter was refused");
  }
  // The program must not inherit the channel.
  if (disk && disk[1][0] != '/') close(atoi(disk[1]));
  execvp(program[0], program);
  fprintf(stderr, "cannot run %s: %s\n", program[0], strerror(errno));
  return EXIT_NOT_FOUND;
}
