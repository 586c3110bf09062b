// Makes file system calls for the recorder's tests, in the current directory. The argument names a scenario.
// A call that fails unexpectedly ends the program with an error message.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/falloc.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>

#define MUST(call) must((long)(call), #call)

#define MUST_FAIL(call, error) must((call) == -1 && errno == (error) ? 0 : -1, #call)
#define PAGE sysconf(_SC_PAGESIZE)

static long must(long result, const char *call) {
  if (result != -1) return result;
  fprintf(stderr, "%s: %s\n", call, strerror(errno));
  exit(1);
}

static int create(const char *path, int flags) { return MUST(open(path, O_CREAT | O_RDWR | flags, 0644)); }

static int put(int fd, const char *text) {
  MUST(write(fd, text, strlen(text)));
  return fd;
}

static int flushed(const char *path, const char *text) {
  int fd = put(create(path, 0), text);
  MUST(fsync(fd));
  return fd;
}

static void flush_directory(void) { MUST(fsync(MUST(open(".", O_RDONLY)))); }

static void writes(void) {
  struct iovec parts[] = {{"b", 1}, {"c", 1}};
  int fd = put(create("log", 0), "a");
  MUST(writev(fd, parts, 2));
  MUST(pwrite(fd, "d", 1, 3));
  MUST(pwritev(fd, parts, 2, 4));
  MUST(pwritev2(fd, parts, 1, 0, RWF_APPEND));
  MUST(fdatasync(fd));
  put(create("log", O_APPEND), "lost");
}

static void synchronous_writes(void) {
  put(create("dsync", O_DSYNC), "kept");
  put(create("sync", O_SYNC), "kept");
  MUST(pwritev2(create("flag", 0), &(struct iovec){"kept", 4}, 1, 0, RWF_DSYNC));
}

static void duplicated_descriptors(void) {
  int fd = create("log", 0);
  MUST(dup2(fd, STDOUT_FILENO));
  put(STDOUT_FILENO, "a");
  if (MUST(fork()) == 0) _exit(put(MUST(fcntl(fd, F_DUPFD, 700)), "b") < 0);
  wait(NULL);
  MUST(fsync(MUST(dup(fd))));
}

static void copies(void) {
  int from = flushed("from", "abc"), to = create("to", 0), pipe_ends[2];
  MUST(sendfile(to, from, &(off_t){0}, 3));
  MUST(copy_file_range(from, &(off_t){1}, to, &(off_t){5}, 2, 0));
  MUST(pipe(pipe_ends));
  put(pipe_ends[1], "de");
  MUST(splice(pipe_ends[0], NULL, to, NULL, 2, 0));
  MUST(fsync(to));
}

static void lengths(void) {
  int fd = flushed("log", "abcdef");
  MUST(ftruncate(fd, 4));
  MUST(fallocate(fd, 0, 0, 6));
  MUST(fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, 9999));
  MUST(fallocate(fd, FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE, 1, 1));
  MUST(fsync(fd));
  MUST(truncate("log", 1));
  create("log", O_TRUNC);
}

static void names(void) {
  MUST(mkdir("sub/", 0755));
  flushed("sub/a", "A");
  flushed("b", "B");
  MUST(link("b", "c"));
  MUST(rename("b", "c"));
  MUST(renameat2(MUST(open("sub", O_RDONLY)), "a", AT_FDCWD, "sub/../b", RENAME_EXCHANGE));
  MUST(symlink("sub/a", "symlink"));
  MUST(fsync(put(create("symlink", O_APPEND), "+")));
  MUST(rename("sub", "lost"));
  MUST(unlink("lost/a"));
  MUST(rmdir("lost"));
}

static void unnamed_files(void) {
  int old = flushed("db", "old"), fd = put(MUST(open(".", O_TMPFILE | O_RDWR, 0644)), "new");
  char path[32];
  MUST(fsync(fd));
  sprintf(path, "/proc/self/fd/%d", fd);
  MUST(linkat(AT_FDCWD, path, AT_FDCWD, "db.new", AT_SYMLINK_FOLLOW));
  MUST(rename("db.new", "db"));
  MUST(fsync(put(old, "!")));
}

static void mappings(void) {
  int fd = flushed("map", "....");
  char *memory = (char *)MUST(mmap(NULL, 4, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0));
  memory[0] = 'a';
  MUST(msync(memory, 4, MS_SYNC));
  memory[1] = 'b';
  MUST(fdatasync(fd));
  memory[2] = 'c';
  MUST(msync(memory, 4, MS_ASYNC));
}

static void syncs(void) {
  int fd = put(create("log", 0), "a");
  sync();
  MUST(syncfs(put(fd, "b")));
  MUST(sync_file_range(put(fd, "c"), 0, 0, SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER));
}

// Maps a flushed file of some pages, and stores an x at the start of each page.
static char *dirty_pages(const char *path, int pages, char *address) {
  int fd = create(path, 0), flags = MAP_SHARED | (address == NULL ? 0 : MAP_FIXED);
  MUST(ftruncate(fd, pages * PAGE));
  MUST(fsync(fd));
  char *memory = (char *)MUST(mmap(address, pages * PAGE, PROT_READ | PROT_WRITE, flags, fd, 0));
  for (int page = 0; page < pages; page++) memory[page * PAGE] = 'x';
  return memory;
}

// Like `dirty_pages`, but with one write.
static int written_pages(const char *path, int pages) {
  int fd = flushed(path, "");
  char *bytes = calloc(pages, PAGE);
  for (int page = 0; page < pages; page++) bytes[page * PAGE] = 'x';
  MUST(write(fd, bytes, pages * PAGE));
  return fd;
}

static void msync_of_another_file(void) {
  dirty_pages("a", 1, NULL);
  MUST(msync(dirty_pages("b", 1, NULL), PAGE, MS_SYNC));
}

static void msync_of_a_part(void) { MUST(msync(dirty_pages("a", 3, NULL) + PAGE, 1, MS_SYNC)); }

static void msync_of_each_part(void) {
  char *memory = dirty_pages("a", 2, NULL);
  MUST(msync(memory + PAGE, PAGE, MS_SYNC));
  MUST(msync(memory, PAGE, MS_SYNC));
}

static void msync_across_files(void) {
  char *memory = dirty_pages("a", 4, NULL);
  dirty_pages("b", 2, memory + 2 * PAGE);
  MUST(munmap(memory + PAGE, PAGE));
  MUST_FAIL(msync(memory, 3 * PAGE, MS_SYNC), ENOMEM);
}

static void msync_of_written_bytes(void) {
  int fd = written_pages("a", 3);
  MUST(msync((void *)MUST(mmap(NULL, PAGE, PROT_READ, MAP_SHARED, fd, PAGE)), PAGE, MS_SYNC));
}

static void msync_without_effect(void) {
  char *memory = dirty_pages("a", 1, NULL);
  MUST_FAIL(msync(memory + 1, 1, MS_SYNC), EINVAL);
  MUST_FAIL(msync(memory, 1, MS_SYNC | MS_ASYNC), EINVAL);
  MUST(msync(memory, 0, MS_SYNC));
  MUST(msync((void *)MUST(mmap(NULL, 1, PROT_READ, MAP_PRIVATE, create("a", 0), 0)), 1, MS_SYNC));
  MUST(msync((void *)MUST(mmap(NULL, 1, PROT_READ, MAP_SHARED, open("a", O_RDONLY), 0)), 1, MS_SYNC));
}

static void msync_again_after_a_failure(void) {
  char *memory = dirty_pages("a", 1, NULL);
  MUST_FAIL(msync(memory, 1, MS_SYNC), EIO);
  MUST(msync(memory, 1, MS_SYNC));
}

static void synchronous_write_after_others(void) {
  written_pages("a", 3);
  MUST(pwrite(create("a", O_DSYNC), "y", 1, PAGE + 1));
}

static void flushes_of_other_things(void) {
  int other = flushed("b", "x");
  dirty_pages("a", 1, NULL);
  MUST(fdatasync(other));
  MUST(syncfs(MUST(open("/proc", O_RDONLY))));
  MUST_FAIL(syncfs(-1), EBADF);
  MUST_FAIL(fsync(MUST(open("a", O_PATH))), EBADF);
}

static void attributes(void) {
  int fd = flushed("key", "secret");
  MUST(fchmod(fd, 0400));
  MUST(futimens(fd, (struct timespec[]){{0, 0}, {1700000000, 123456000}}));
  MUST(mkdir("sub", 0755));
  MUST(link("key", "sub/link"));
  MUST(fchmodat(AT_FDCWD, "sub", 01550, 0));
  MUST(utimensat(AT_FDCWD, "sub", (struct timespec[]){{0, 0}, {5, 0}}, 0));
  MUST(symlink("key", "symlink"));
  MUST(utimensat(AT_FDCWD, "symlink", (struct timespec[]){{0, 0}, {7, 0}}, AT_SYMLINK_NOFOLLOW));
  MUST(fsync(fd));
  MUST(chmod("symlink", 0666));
  MUST(fdatasync(fd));
}

static void extended_attribute(void) { MUST(fsetxattr(flushed("vote", ""), "user.term", "1", 1, 0)); }

static void setuid_file(void) {
  MUST(fchmod(flushed("program", ""), 04755));
  flush_directory();
}

// Writes "abcd" to two files twice, flushes after each write, and prints the result of each call.
static void results(void) {
  int files[] = {create("one", 0), create("two", 0)};
  struct iovec parts[] = {{"a", 1}, {"bcd", 3}};
  for (int i = 0; i < 4; i++) {
    long written = writev(files[i % 2], parts, 2);
    fprintf(stderr, "%ld ", written < 0 ? -errno : written);
    fprintf(stderr, "%d ", fdatasync(files[i % 2]) < 0 ? -errno : 0);
  }
  exit(1);
}

static void *churn_one(void *name) {
  static const char block[1 << 18] = "block";
  char temporary[32];
  sprintf(temporary, "%s.new", (char *)name);
  for (int round = 0; round < 100; round++) {
    int fd = create(temporary, O_TRUNC);
    MUST(write(fd, block, sizeof block));
    MUST(fdatasync(fd));
    close(fd);
    MUST(rename(temporary, name));
  }
  return NULL;
}

// Replaces files from several threads, for a test that kills the program at an arbitrary moment.
static void churn(void) {
  pthread_t thread;
  pthread_create(&thread, NULL, churn_one, "a");
  pthread_create(&thread, NULL, churn_one, "b");
  churn_one("c");
  pause();
}

static void io_uring(void) {
  char parameters[120] = {0};
  if (syscall(425, 1, parameters) != -1 || errno != ENOSYS) exit(1);
}

static void asynchronous_io(void) { syscall(SYS_io_submit, 0, 0, NULL); }

static void moves_a_file_in(void) {
  flushed("../outside", "text");
  MUST(rename("../outside", "inside"));
  flush_directory();
}

static void remaps_for_writing(void) {
  char *memory = (char *)MUST(mmap(NULL, 4, PROT_READ, MAP_SHARED, flushed("map", "...."), 0));
  MUST(mprotect(memory, 4, PROT_READ | PROT_WRITE));
  memory[0] = 'a';
}

int main(int count, char **arguments) {
#define SCENARIO(name)                                                                                       \
  {                                                                                                          \
    #name, name                                                                                              \
  }
  const struct {
    const char *name;
    void (*run)(void);
  } scenarios[] = {
      SCENARIO(writes),
      SCENARIO(synchronous_writes),
      SCENARIO(duplicated_descriptors),
      SCENARIO(copies),
      SCENARIO(lengths),
      SCENARIO(names),
      SCENARIO(unnamed_files),
      SCENARIO(mappings),
      SCENARIO(syncs),
      SCENARIO(msync_of_another_file),
      SCENARIO(msync_of_a_part),
      SCENARIO(msync_of_each_part),
      SCENARIO(msync_across_files),
      SCENARIO(msync_of_written_bytes),
      SCENARIO(msync_without_effect),
      SCENARIO(msync_again_after_a_failure),
      SCENARIO(synchronous_write_after_others),
      SCENARIO(flushes_of_other_things),
      SCENARIO(attributes),
      SCENARIO(extended_attribute),
      SCENARIO(setuid_file),
      SCENARIO(results),
      SCENARIO(churn),
      SCENARIO(io_uring),
      SCENARIO(asynchronous_io),
      SCENARIO(moves_a_file_in),
      SCENARIO(remaps_for_writing),
  };
  for (size_t i = 0; count == 2 && i < sizeof scenarios / sizeof *scenarios; i++)
    if (strcmp(arguments[1], scenarios[i].name) == 0) {
      scenarios[i].run();
      return 0;
    }
  return 2;
}
