// Usage: recorder DIRECTORY EVENTS CONTROL PROGRAM [ARGUMENT...]
//
// EVENTS is a pipe and CONTROL is a file. Each is given as a path, or as the number of an open descriptor.
//
// This process becomes PROGRAM, so the program's process ID, signals and exit code are the same as without
// the recorder. The tracer is a detached process in its own session. If it were in the program's process
// group, a pause of the program would stop the tracer too.
#include "recorder.h"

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

static _Noreturn void run_tracer(pid_t program, char **arguments, int to_program, int from_program) {
  // EXITKILL kills the program if the tracer dies. Without a tracer, its filtered calls would fail.
  const long options = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL |
                       PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC;
  pid_t self = getpid();
  char byte;
  setsid();
  // The program runs as the same user. This denies it access to the tracer's memory and descriptors.
  prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
  if (!set_directory(arguments[1])) fail(arguments[1]);
  if (!open_events(arguments[2])) fail("cannot open the channel to the lab");
  if (write(to_program, &self, sizeof self) < 0 || read(from_program, &byte, 1) != 1) _exit(EXIT_RECORDER);
  if (ptrace(PTRACE_SEIZE, program, 0, options) != 0) fail("ptrace was refused");
  if (write(to_program, "", 1) != 1) _exit(EXIT_RECORDER);
  close_other_descriptors();
  trace();
}

// Starts the tracer, and returns when it has attached to this process.
static void start_tracer(char **arguments) {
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
    run_tracer(program, arguments, to_program[1], to_tracer[0]);
  }
  waitpid(child, NULL, 0);
  close(to_program[1]);
  if (read(to_program[0], &tracer, sizeof tracer) != sizeof tracer) _exit(EXIT_RECORDER);
  // With the Yama security module, as on Ubuntu, only ancestors may trace a process without this permission.
  prctl(PR_SET_PTRACER, tracer, 0, 0, 0);
  if (write(to_tracer[1], "", 1) != 1 || read(to_program[0], &byte, 1) != 1) _exit(EXIT_RECORDER);
}

int main(int count, char **arguments) {
  if (count < 5) {
    fputs("usage: recorder DIRECTORY EVENTS CONTROL PROGRAM [ARGUMENT...]\n", stderr);
    return EXIT_RECORDER;
  }
  if (!open_controls(arguments[3])) fail("cannot open the channel to the lab");
  if (!controls->is_bypassed) {
    start_tracer(arguments);
    if (!install_filter()) fail("the seccomp filter was refused");
  }
  // The program must not inherit the channel.
  if (arguments[2][0] != '/') close(atoi(arguments[2]));
  execvp(arguments[4], arguments + 4);
  fprintf(stderr, "cannot run %s: %s\n", arguments[4], strerror(errno));
  return EXIT_NOT_FOUND;
}
