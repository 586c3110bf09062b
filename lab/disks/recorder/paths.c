// Finds the file that a call refers to, and decides whether it is in the recorded directory.
#include "recorder.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { LONG_PATH = PATH_MAX + 64 };

static char directory[PATH_MAX];

dev_t directory_device;

bool set_directory(const char *path) {
  struct stat status;
  if (realpath(path, directory) == NULL || stat(directory, &status) != 0) return false;
  directory_device = status.st_dev;
  return true;
}

static const char *after_prefix(const char *text, const char *prefix) {
  size_t length = strlen(prefix);
  return strncmp(text, prefix, length) == 0 ? text + length : NULL;
}

bool make_relative(const char *canonical, char *relative) {
  const char *rest = after_prefix(canonical, directory);
  if (rest == NULL || (*rest != '/' && *rest != '\0')) return false;
  strcpy(relative, *rest == '\0' ? "." : rest + 1);
  return true;
}

// Reads a path argument, and rewrites it so that it means the same to the tracer as to the thread.
static bool read_path(const struct call *call, int fd_argument, int path_argument, char *path) {
  char given[PATH_MAX];
  if (!read_string(call->thread, call->arguments[path_argument], given, sizeof given)) return false;
  int fd = fd_argument ? (int)call->arguments[fd_argument] : AT_FDCWD;
  const char *rest;
  if ((rest = after_prefix(given, "/proc/self/")) || (rest = after_prefix(given, "/proc/thread-self/")))
    sprintf(path, "/proc/%d/%s", call->thread, rest);
  else if ((rest = after_prefix(given, "/dev/fd/"))) sprintf(path, "/proc/%d/fd/%s", call->thread, rest);
  else if (given[0] == '/') strcpy(path, given);
  else if (fd == AT_FDCWD) sprintf(path, "/proc/%d/cwd/%s", call->thread, given);
  else sprintf(path, "/proc/%d/fd/%d/%s", call->thread, fd, given);
  for (size_t end = strlen(path); end > 1 && path[end - 1] == '/'; end--) path[end - 1] = '\0';
  return true;
}

// Resolves all of a path except its last component, which need not exist.
static bool resolve_name(const char *path, char *relative) {
  char parent[LONG_PATH], canonical[PATH_MAX];
  const char *name = strrchr(path, '/');
  snprintf(parent, sizeof parent, "%.*s/", (int)(name - path), path);
  if (realpath(parent, canonical) == NULL || strlen(canonical) + strlen(name) >= PATH_MAX) return false;
  return make_relative(strcat(canonical, name), relative);
}

// Resolves a link in /proc to an open file. This also works for a file that has no name.
static bool resolve_descriptor(const char *link, char *relative) {
  char canonical[PATH_MAX];
  ssize_t length = readlink(link, canonical, sizeof canonical - 1);
  if (length < 0) return false;
  canonical[length] = '\0';
  return make_relative(canonical, relative);
}

// Resolves all of a path, including a symlink at its end.
static bool resolve_target(const char *path, char *relative) {
  int fd = open(path, O_PATH);
  if (fd < 0) return resolve_name(path, relative);
  char link[64];
  sprintf(link, "/proc/self/fd/%d", fd);
  bool is_inside = resolve_descriptor(link, relative);
  close(fd);
  return is_inside;
}

// Sets `before`. Returns false for sockets, pipes and devices, which store nothing.
static bool examine(struct call *call, bool follows_symlink) {
  if (fstatat(AT_FDCWD, call->file, &call->before, follows_symlink ? 0 : AT_SYMLINK_NOFOLLOW) != 0)
    memset(&call->before, 0, sizeof call->before);
  mode_t mode = call->before.st_mode;
  return mode == 0 || S_ISREG(mode) || S_ISDIR(mode) || S_ISLNK(mode);
}

bool locate_descriptor(struct call *call, int fd) {
  sprintf(call->file, "/proc/%d/fd/%d", call->thread, fd);
  errno = 0;
  return resolve_descriptor(call->file, call->path) && examine(call, true);
}

static bool follows_last_symlink(const struct call *call) {
  const struct syscall *syscall = call->syscall;
  uint64_t flags = call->arguments[syscall->flags];
  if (syscall->kind == LINK) return flags & (AT_SYMLINK_FOLLOW | AT_EMPTY_PATH);
  if (syscall->kind == ATTRIBUTES)
    return flags & AT_EMPTY_PATH || !(syscall->no_follow || flags & AT_SYMLINK_NOFOLLOW);
  return syscall->kind == OPEN || syscall->kind == TRUNCATE;
}

static bool locate_path(struct call *call) {
  const struct syscall *syscall = call->syscall;
  bool follows_symlink = follows_last_symlink(call);
  if (!read_path(call, syscall->fd, syscall->path, call->file)) return false;
  bool is_inside = (follows_symlink ? resolve_target : resolve_name)(call->file, call->path);
  char new_path[LONG_PATH];
  bool gets_name_inside = syscall->new_path &&
                          read_path(call, syscall->new_fd, syscall->new_path, new_path) &&
                          resolve_name(new_path, call->new_path);
  if (!is_inside && !gets_name_inside) return false;
  // An empty path stands for a place outside the directory.
  if (!is_inside) call->path[0] = '\0';
  return examine(call, follows_symlink);
}

bool locate(struct call *call) {
  const struct syscall *syscall = call->syscall;
  call->new_path[0] = '\0';
  call->range_count = 0;
  call->flush_error = 0;
  if (call->flush != NULL) return locate_flush(call);
  // `utimensat` takes a null path for the descriptor's own file.
  if (call->arguments[syscall->path] != 0) return locate_path(call);
  if (!syscall->fd) return false;
  return locate_descriptor(call, (int)call->arguments[syscall->fd]);
}
