"""Sequences of file operations for crash-states.system.test.ts. Usage: sequences.py NAME DIRECTORY

Each sequence starts with the flushed files `db` and `log`, and gets an open descriptor of `db`.
"""

import mmap
import os
import sys

PAGE = 4096


def create(path: str, data: bytes, flush: bool = True) -> int:
    file = os.open(path, os.O_CREAT | os.O_RDWR, 0o600)
    os.write(file, data)
    if flush:
        os.fsync(file)
    return file


def write_and_fdatasync(file: int, data: bytes, offset: int) -> None:
    os.pwrite(file, data, offset)
    os.fdatasync(file)


def rename(db: int) -> None:
    create("new", b"N" * 2 * PAGE)
    os.rename("new", "db")


def rename_then_overwrite_old_file(db: int) -> None:
    rename(db)
    write_and_fdatasync(db, b"C" * PAGE, 0)


def rename_then_overwrite_both_files(db: int) -> None:
    rename(db)
    write_and_fdatasync(os.open("db", os.O_RDWR), b"M" * PAGE, 0)
    write_and_fdatasync(db, b"C" * PAGE, 0)


def rename_then_append_to_other_file(db: int) -> None:
    rename(db)
    write_and_fdatasync(os.open("log", os.O_RDWR), b"more", 3)


def rename_unflushed_file_then_flush_directory(db: int) -> None:
    create("new", b"N" * 2 * PAGE, flush=False)
    os.rename("new", "db")
    os.fsync(os.open(".", os.O_RDONLY))


def write_into_preallocated_space_then_truncate(db: int) -> None:
    os.posix_fallocate(db, 0, 16 * PAGE)
    os.pwrite(db, b"A", 2 * PAGE)
    os.fsync(db)
    os.pwrite(db, b"W", 2 * PAGE + 1)
    os.ftruncate(db, 2 * PAGE + 2)


def truncate_then_overwrite_other_file(db: int) -> None:
    write_into_preallocated_space_then_truncate(db)
    os.posix_fallocate(db, 0, 16 * PAGE)
    write_and_fdatasync(os.open("log", os.O_RDWR), b"L", 0)


def truncate_then_create_other_file(db: int) -> None:
    write_into_preallocated_space_then_truncate(db)
    create("other", b"x")


def append_then_create_other_file(db: int) -> None:
    os.pwrite(db, b"W" * 100, 2 * PAGE)
    create("other", b"x")


def msync_one_of_two_pages(db: int) -> None:
    # The pages are far apart, because newer kernels write back up to 2 MiB around a page.
    far = 512 * PAGE
    os.ftruncate(db, far + PAGE)
    os.fsync(db)
    with mmap.mmap(db, far + PAGE) as memory:
        memory[0] = memory[far] = ord("M")
        memory.flush(far, PAGE)


def msync_other_file(db: int) -> None:
    with mmap.mmap(db, PAGE) as memory, mmap.mmap(os.open("log", os.O_RDWR), 3) as other:
        memory[0] = other[0] = ord("M")
        other.flush()


def append_then_append_synchronously(db: int) -> None:
    os.pwrite(db, b"W" * PAGE, 2 * PAGE)
    os.pwrite(db, b"X" * 100, 3 * PAGE)
    os.pwrite(os.open("db", os.O_RDWR | os.O_DSYNC), b"S", 3 * PAGE + 100)


if __name__ == "__main__":
    os.chdir(sys.argv[2])
    first = create("db", b"O" * 2 * PAGE)
    create("log", b"log")
    globals()[sys.argv[1]](first)
