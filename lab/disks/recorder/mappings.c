// Stores into mapped memory make no system calls. So the tracer keeps a hash of each page of a file that is
// mapped for writing, and reports the pages that have changed when the file is flushed.
#include "recorder.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PAGE = 4096, MAPPINGS_MAX = 256, PAGES_MAX = 1 << 24 };

// The hash of a page whose contents must be reported at the next flush.
static const uint64_t unknown = 1;

static struct mapping {
  ino_t inode; // 0 if this slot is free.
  int fd;
  uint64_t *hashes; // 0 for a page of zeros.
  size_t pages;
} mappings[MAPPINGS_MAX];

static uint64_t hash_of(const uint64_t *page) {
  uint64_t hash = 0;
  for (size_t i = 0; i < PAGE / sizeof *page; i++) {
    hash = (hash ^ page[i]) * 0x9e3779b97f4a7c15;
    hash ^= hash >> 29;
  }
  return hash;
}

static struct mapping *mapping_of(ino_t inode) {
  for (struct mapping *mapping = mappings; mapping < mappings + MAPPINGS_MAX; mapping++)
    if (mapping->inode == inode) return mapping;
  return NULL;
}

static bool grow(struct mapping *mapping, size_t pages) {
  if (pages <= mapping->pages) return true;
  uint64_t *hashes = pages > PAGES_MAX ? NULL : realloc(mapping->hashes, pages * sizeof *hashes);
  if (hashes == NULL) return false;
  memset(hashes + mapping->pages, 0, (pages - mapping->pages) * sizeof *hashes);
  mapping->hashes = hashes;
  mapping->pages = pages;
  return true;
}

// Updates the hashes of all pages, skipping the file's holes. Drops the mapping if its file was deleted.
static void scan(struct mapping *mapping, bool reports) {
  struct stat file;
  if (fstat(mapping->fd, &file) != 0 || file.st_nlink == 0) {
    close(mapping->fd);
    free(mapping->hashes);
    *mapping = (struct mapping){0};
    return;
  }
  if (!grow(mapping, (file.st_size + PAGE - 1) / PAGE)) {
    report_unsupported("mapped a file that is too large to record");
    return;
  }
  off_t offset = 0, hole = 0;
  for (; offset < file.st_size; offset += PAGE) {
    if (offset >= hole) {
      if ((offset = lseek(mapping->fd, offset, SEEK_DATA)) < 0 || offset >= file.st_size) return;
      hole = lseek(mapping->fd, offset, SEEK_HOLE);
      offset -= offset % PAGE;
    }
    uint64_t page[PAGE / sizeof(uint64_t)] = {0};
    ssize_t length = pread(mapping->fd, page, PAGE, offset);
    uint64_t hash = hash_of(page);
    if (reports && length > 0 && hash != mapping->hashes[offset / PAGE])
      report((struct event){"store", mapping->inode, offset, .data = page, .length = length, .after = &file});
    mapping->hashes[offset / PAGE] = hash;
  }
}

void watch_mapping(const struct call *call) {
  if (mapping_of(call->before.st_ino) != NULL) return;
  // A scan frees the slots of deleted files.
  if (mapping_of(0) == NULL) report_stores(0);
  struct mapping *mapping = mapping_of(0);
  int fd = mapping == NULL ? -1 : open(call->file, O_RDONLY);
  if (fd < 0) {
    int64_t result;
    if (read_result(call->thread, &result))
      report_unsupported("mapped more files for writing than the recorder can watch");
    return;
  }
  *mapping = (struct mapping){.inode = call->before.st_ino, .fd = fd};
  report((struct event){"map", mapping->inode, .path = call->path});
  scan(mapping, false);
}

void invalidate_mapping(ino_t inode, int64_t offset, int64_t length) {
  struct mapping *mapping = mapping_of(inode);
  if (mapping == NULL) return;
  for (size_t page = offset / PAGE; page < mapping->pages && (int64_t)page * PAGE - offset < length; page++)
    mapping->hashes[page] = unknown;
}

void report_stores(ino_t inode) {
  for (struct mapping *mapping = mappings; mapping < mappings + MAPPINGS_MAX; mapping++)
    if (mapping->inode != 0 && (inode == 0 || mapping->inode == inode)) scan(mapping, true);
}
