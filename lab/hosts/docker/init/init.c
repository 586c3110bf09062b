// The first process of a node's container. It starts and kills the node on the lab's command, so that a crash
// of the node needs no restart of the container.
//
// Commands arrive on standard input, as words that each end with a zero byte:
//
//   start MARKER DIRECTORY COUNT ARGUMENT... COUNT NAME=VALUE...    start the node
//   stop                                                            send SIGTERM to the node's first process
//   kill                                                            send SIGKILL to all its processes
//
// The node writes to this process's standard output. When the node's first process has exited, this process
// kills the others, and appends the line "MARKER EXIT_CODE OOM_KILLS LIMIT_HITS". The node never learns the
// marker.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum { EXIT_INIT = 125, EXIT_NOT_FOUND = 127, EXIT_SIGNAL_BASE = 128, OPEN_FOLDERS_MAX = 16 };

static char *working_directory;
// Zero while the node is down.
static pid_t node;
static char *marker;
static long oom_kills_at_start, limit_hits_at_start;

static _Noreturn void fail(const char *what) {
  fprintf(stderr, "init: %s: %s\n", what, strerror(errno));
  _exit(EXIT_INIT);
}

static char *read_word(void) {
  char *word = NULL;
  size_t capacity = 0;
  if (getdelim(&word, &capacity, '\0', stdin) < 0) fail("cannot read a command");
  return word;
}

// Reads a count and that many words. The result ends with NULL.
static char **read_list(void) {
  char *word = read_word();
  size_t count = strtoul(word, NULL, 10);
  free(word);
  char **list = calloc(count + 1, sizeof *list);
  if (list == NULL) fail("calloc");
  for (size_t i = 0; i < count; i++) list[i] = read_word();
  return list;
}

static void free_list(char **list) {
  for (char **word = list; *word != NULL; word++) free(*word);
  free(list);
}

// Reads one of the container's counters with a scanf format. Returns 0 if its version of cgroups has none.
static long counter(const char *path, const char *format) {
  FILE *file = fopen(path, "re");
  if (file == NULL) return 0;
  char line[128];
  long count = 0;
  while (fgets(line, sizeof line, file) != NULL && sscanf(line, format, &count) != 1) continue;
  fclose(file);
  return count;
}

// Returns how many processes of the container the kernel has killed for lack of memory. That includes kills
// because the whole machine had none left.
static long oom_kills(void) {
  return counter("/sys/fs/cgroup/memory.events", "oom_kill %ld") +
         counter("/sys/fs/cgroup/memory/memory.oom_control", "oom_kill %ld");
}

// Returns how often the container has reached its own memory limit.
static long limit_hits(void) {
  return counter("/sys/fs/cgroup/memory.events", "oom %ld") +
         counter("/sys/fs/cgroup/memory/memory.failcnt", "%ld") +
         counter("/sys/fs/cgroup/memory/memory.memsw.failcnt", "%ld");
}

static int remove_entry(const char *path, const struct stat *status, int type, struct FTW *position) {
  (void)status, (void)type;
  if (position->level > 0) remove(path);
  return 0;
}

// A restarted container has these folders empty. A leftover lock file could keep the node from starting.
static void remove_temporary_files(void) {
  const char *folders[] = {"/tmp", "/dev/shm", "/dev/mqueue"};
  for (size_t i = 0; i < sizeof folders / sizeof *folders; i++)
    nftw(folders[i], remove_entry, OPEN_FOLDERS_MAX, FTW_DEPTH | FTW_MOUNT | FTW_PHYS);
}

static _Noreturn void become_node(const char *directory, char **arguments, char **variables) {
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, NULL);
  setsid();
  // With one pipe for all output, the line about the exit cannot overtake any of it.
  if (dup2(open("/dev/null", O_RDONLY | O_CLOEXEC), 0) < 0 || dup2(1, 2) < 0) fail("dup2");
  // Resolve the path again, because a power cut may have mounted another disk there.
  if (chdir(working_directory) != 0) fail(working_directory);
  if (chdir(directory) != 0) fail(directory);
  for (; *variables != NULL; variables++) putenv(*variables);
  execvp(arguments[0], arguments);
  fprintf(stderr, "cannot run %s: %s\n", arguments[0], strerror(errno));
  _exit(EXIT_NOT_FOUND);
}

static void start_node(void) {
  free(marker);
  marker = read_word();
  char *directory = read_word();
  char **arguments = read_list();
  char **variables = read_list();
  oom_kills_at_start = oom_kills();
  limit_hits_at_start = limit_hits();
  node = fork();
  if (node < 0) fail("fork");
  if (node == 0) become_node(directory, arguments, variables);
  free(directory);
  free_list(arguments);
  free_list(variables);
}

static void run_command(void) {
  char *command = read_word();
  if (strcmp(command, "start") == 0) start_node();
  else if (strcmp(command, "stop") == 0 && node != 0) kill(node, SIGTERM);
  // In the first process of a PID namespace, -1 means every other process of that namespace.
  else if (strcmp(command, "kill") == 0 && node != 0) kill(-1, SIGKILL);
  free(command);
}

static void end_node(int status) {
  kill(-1, SIGKILL);
  while (waitpid(-1, NULL, __WALL) > 0) continue;
  node = 0;
  remove_temporary_files();
  // The node may have made the pipe non-blocking.
  fcntl(1, F_SETFL, 0);
  int code = WIFSIGNALED(status) ? EXIT_SIGNAL_BASE + WTERMSIG(status) : WEXITSTATUS(status);
  long kills = oom_kills() - oom_kills_at_start, hits = limit_hits() - limit_hits_at_start;
  if (dprintf(1, "%s %d %ld %ld\n", marker, code, kills, hits) < 0) fail("cannot report");
}

static void reap_children(int signals) {
  struct signalfd_siginfo signal;
  if (read(signals, &signal, sizeof signal) < 0) fail("cannot read a signal");
  int status;
  for (pid_t child; (child = waitpid(-1, &status, WNOHANG)) > 0;)
    if (child == node && !WIFSTOPPED(status)) end_node(status);
}

int main(void) {
  if (getpid() != 1) {
    fputs("init: this program must be the first process of a container\n", stderr);
    return EXIT_INIT;
  }
  // The node runs as the same user. This denies it access to this process's memory and standard input.
  prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
  // A buffer would hide commands from poll.
  setvbuf(stdin, NULL, _IONBF, 0);
  if ((working_directory = getcwd(NULL, 0)) == NULL) fail("getcwd");
  sigset_t child_exits;
  sigemptyset(&child_exits);
  sigaddset(&child_exits, SIGCHLD);
  sigprocmask(SIG_BLOCK, &child_exits, NULL);
  struct pollfd inputs[] = {{0, POLLIN}, {signalfd(-1, &child_exits, SFD_CLOEXEC), POLLIN}};
  if (inputs[1].fd < 0) fail("signalfd");
  while (true) {
    if (poll(inputs, 2, -1) < 0) {
      if (errno != EINTR) fail("poll");
    } else if (inputs[1].revents != 0) reap_children(inputs[1].fd);
    else run_command();
  }
}
