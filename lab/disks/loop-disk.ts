/**
 * A disk that supports power cuts. Killing a node does not show whether it calls `fsync`, because its writes
 * survive in the kernel's page cache. This disk is an ext4 file system in an image file, mounted over a
 * directory through a loop device. The image contains the flushed data, while unflushed data is only in the
 * page cache. So a copy of the image is what the disk would contain after a power cut.
 *
 * Flushed data always survives. Unflushed data is normally lost. It can survive in three cases, on which a
 * node must not rely:
 * - Some process calls `sync`, which flushes all file systems of the machine.
 * - Another file is flushed. ext4 then commits all new file names and sizes, so a file may exist but be
 *   empty.
 * - The data is older than half a minute, after which the kernel starts writing it back.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { stallMsMax, type DiskFailure } from '../formats/plan/plan.ts';
import type { Disk } from './disk.ts';
import { diskBytesMax } from './disk-limit.ts';

/**
 * Runs a script with `sh` as root, on the machine that stores the nodes' data directories. If the script
 * fails, rejects with its error output.
 * @param parameters the script's arguments, `$1` and so on
 */
export type RootShell = (script: string, ...parameters: readonly string[]) => Promise<unknown>;

const run = promisify(execFile);
/** Only ends a hang. It must exceed formatting or mounting a disk on a busy machine. */
const shellTimeoutMs = 30_000;

/** The shell of this machine, for a lab that runs as root. */
export const localShell: RootShell = (script, ...parameters) =>
  run('/bin/sh', ['-c', script, 'sh', ...parameters], { timeout: shellTimeoutMs, killSignal: 'SIGKILL' });

/**
 * The size of the disk image, which is a sparse file. The size is twice a node's disk usage limit. So a node
 * that writes too much is killed for exceeding the limit before its disk is full.
 */
const imageMebibytes = (2 * diskBytesMax) / 2 ** 20;

/**
 * `commit=86400` stops ext4 from committing metadata every 5 s.
 * `noauto_da_alloc` stops ext4 from implicitly flushing a file that is renamed over another.
 * `nobarrier` makes `fsync` faster by not waiting for the image file to reach the physical disk. That is
 * safe, because a simulated power cut copies the image from the page cache.
 */
const mountOptions =
  'errors=remount-ro,loop,noatime,nodev,nosuid,commit=86400,noauto_da_alloc,noinit_itable,nobarrier';

/**
 * A shell function that mounts a disk image. Inside a container, the loop device's file in `/dev` may be
 * missing. So if mounting fails, the function creates that file and tries again.
 */
const mountFunction = `
mount_image() {
  for attempt in 1 2 3 4 5 6 7 8; do
    mount -t ext4 -o ${mountOptions} "$1" "$2" && return
    free=$(losetup -f) && mknod "$free" b 7 "\${free#/dev/loop}" 2>/dev/null || true
  done
  return 1
}`;

const preamble = `
set -eu
umask 077
PATH=$PATH:/usr/sbin:/sbin`;

const mountScript = `${preamble}${mountFunction}
directory=$1 image=$2
mke2fs -q -F -t ext4 -m 0 -J size=8 -E lazy_itable_init=1,lazy_journal_init=1,nodiscard \
  -d "$directory" "$image" ${imageMebibytes}M
mount_image "$image" "$directory"`;

/**
 * Simulates a power cut by replacing the disk with a copy of its image. The kernel may still be writing to
 * the image, for the node's last `fsync` or for a `sync`. So the script copies again until no write overlaps
 * with the copying.
 */
const powerCutScript = `${preamble}${mountFunction}
directory=$1 image=$2 copy=$3
device=/sys/dev/block/$(mountpoint -d "$directory")/stat
writes() {
  read -r _ _ _ _ done _ _ _ open _ <"$device"
  echo "$done done, $open open"
}
for attempt in $(seq 100); do
  before=$(writes)
  cp --sparse=always "$image" "$copy"
  case $before in *' 0 open') [ "$before" != "$(writes)" ] || break ;; esac
  [ "$attempt" -lt 100 ] || { echo "the kernel does not stop writing to $directory" >&2; exit 1; }
done
umount -l "$directory"
rm "$image"
mount_image "$copy" "$directory"
rm -f "$directory/lost+found/full" "$directory/lost+found/rest"`;

/**
 * Freezes the file system, which blocks all writes. A timer thaws the file system after `stallMsMax`, because
 * a process cannot be killed while it is blocked there. Each stall has a number, stored in a file next to the
 * image. The timer checks that number, so that it never ends a later stall.
 */
const stallScript = `${preamble}
directory=$1 stalled=$2 stall=$3
message=$(LC_ALL=C fsfreeze -f "$directory" 2>&1) || case "$message" in
  *busy* | *'Read-only'*) exit 0 ;; # The disk is already frozen, or is read-only.
  *) echo "$message" >&2; exit 1 ;;
esac
echo "$stall" >"$stalled"
setsid sh -c 'sleep ${stallMsMax / 1_000}; [ "$(cat "$1")" != "$2" ] || fsfreeze -u "$0"' \
  "$directory" "$stalled" "$stall" </dev/null >/dev/null 2>&1 &`;

const resumeScript = `${preamble}
directory=$1 stalled=$2
rm -f "$stalled"
fsfreeze -u "$directory" 2>/dev/null || true`;

/** Fills the disk. The filler files are in `lost+found`, away from the node's data. */
const fillScript = `${preamble}
directory=$1
room=$(df -B1 --output=avail "$directory" | tail -n 1)
fallocate -l "$room" "$directory/lost+found/full" || true
cat /dev/zero 2>/dev/null >"$directory/lost+found/rest" || true`;

/**
 * Makes the disk read-only by triggering an ext4 error through sysfs. The file system is frozen while the
 * error is triggered. Otherwise the kernel could report that an `fsync` in flight succeeded, and still lose
 * the written data.
 */
const readOnlyScript = `${preamble}
directory=$1
device=$(readlink -f "/sys/dev/block/$(mountpoint -d "$directory")")
thaw=true
if fsfreeze -f "$directory" 2>/dev/null; then thaw='fsfreeze -u'; fi
echo 'disk failure injected by raft-lab' >"/sys/fs/ext4/$(basename "$device")/trigger_fs_error"
$thaw "$directory" 2>/dev/null || true`;

const removeScript = `${preamble}
directory=$1 image=$2
umount -l "$directory"
rm -f "$image" "$3"`;

export class LoopDisk implements Disk {
  injectsErrors = false;
  readonly #shell: RootShell;
  readonly #directory: string;
  readonly #imagePrefix: string;
  #images = 0;
  #stalls = 0;
  #isStalled = false;

  /**
   * @param directory the mount point
   * @param imagePrefix the path prefix of the disk's image files
   */
  constructor(shell: RootShell, directory: string, imagePrefix: string) {
    this.#shell = shell;
    this.#directory = directory;
    this.#imagePrefix = imagePrefix;
  }

  /**
   * Mounts a new disk over the directory. The disk starts with a copy of the directory's files, with the same
   * owners.
   */
  async mount(): Promise<void> {
    await this.#shell(mountScript, this.#directory, this.#nextImage());
  }

  async losePower(): Promise<void> {
    const image = this.#image;
    await this.#shell(powerCutScript, this.#directory, image, this.#nextImage());
    this.injectsErrors = false;
  }

  /** Freezing the file system also flushes all earlier writes. */
  async stall(): Promise<void> {
    this.#isStalled = true;
    this.#stalls += 1;
    await this.#shell(stallScript, this.#directory, this.#stallFile, `${this.#stalls}`);
  }

  async resume(): Promise<void> {
    if (!this.#isStalled) return;
    this.#isStalled = false;
    await this.#shell(resumeScript, this.#directory, this.#stallFile);
  }

  async flush(): Promise<void> {
    await this.stall();
    await this.resume();
  }

  async fail(how: DiskFailure): Promise<void> {
    this.injectsErrors = true;
    await this.#shell(how === 'full' ? fillScript : readOnlyScript, this.#directory);
  }

  async renew(): Promise<void> {
    await this.remove();
    await this.mount();
    this.injectsErrors = false;
  }

  /** Unmounts and deletes the disk. The directory has its original contents again. */
  async remove(): Promise<void> {
    await this.#shell(removeScript, this.#directory, this.#image, this.#stallFile);
  }

  get #image(): string {
    return `${this.#imagePrefix}.${this.#images}`;
  }

  get #stallFile(): string {
    return `${this.#imagePrefix}.stalled`;
  }

  /**
   * Returns a new image path. Paths are never reused, because `mount` could confuse two images that had the
   * same path.
   */
  #nextImage(): string {
    this.#images += 1;
    return this.#image;
  }
}
