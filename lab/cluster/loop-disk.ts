/**
 * A disk that can lose its power. A node that was killed finds everything again that it had written, since
 * the kernel keeps it; so a kill does not show whether the node calls `fsync`. This disk is an ext4 file
 * system in an image file, mounted over a directory through a loop device. The image holds flushed data; data
 * that was only written is in the kernel's memory. So a copy of the image is the disk after a loss of power.
 *
 * Flushed data is certainly there. Data that was written in the last seconds and not flushed is gone, unless
 * a `sync` flushes all file systems of the machine at that time. Two things survive that a node must not rely
 * on: ext4 writes all new names and lengths with the first file that is flushed, so that a file may be there
 * and empty; and after half a minute the kernel begins to write back by itself.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { messageOf } from '../support/lab-error.ts';
import type { NodeId } from '../formats/history/history.ts';
import { stallMsMax, type DiskFailure } from '../formats/plan/plan.ts';
import { diskBytesMax } from './disk-limit.ts';

/**
 * Runs a script by `sh`, as root, on the machine of the directory. Rejects with the script's error output.
 * @param parameters `$1` and so on
 */
export type RootShell = (script: string, ...parameters: readonly string[]) => Promise<unknown>;

const run = promisify(execFile);
const shellTimeoutMs = 30_000;

/** The shell of this machine, for a lab that runs as root. */
export const ownShell: RootShell = (script, ...parameters) =>
  run('/bin/sh', ['-c', script, 'sh', ...parameters], { timeout: shellTimeoutMs, killSignal: 'SIGKILL' });

/** A node that keeps more than it may is ended before its disk is full. The image is sparse. */
const imageMebibytes = (2 * diskBytesMax) / 2 ** 20;

/**
 * `commit`: names and lengths are not written every 5 s unasked. `noauto_da_alloc`: a file that replaces
 * another is not flushed unasked. `nobarrier`: the copy reads the image's file, which need not be on the
 * machine's own disk; waiting for that would slow every `fsync`.
 */
const mountOptions =
  'errors=remount-ro,loop,noatime,nodev,nosuid,commit=86400,noauto_da_alloc,noinit_itable,nobarrier';

/** In a container the file of an existing loop device may be missing. */
const mounting = `
mount_image() {
  for attempt in 1 2 3 4 5 6 7 8; do
    mount -t ext4 -o ${mountOptions} "$1" "$2" && return
    free=$(losetup -f) && mknod "$free" b 7 "\${free#/dev/loop}" 2>/dev/null || true
  done
  return 1
}`;

const beginning = `
set -eu
umask 077
PATH=$PATH:/usr/sbin:/sbin`;

const inserting = `${beginning}${mounting}
directory=$1 image=$2
mke2fs -q -F -t ext4 -m 0 -J size=8 -E lazy_itable_init=1,lazy_journal_init=1,nodiscard \
  -d "$directory" "$image" ${imageMebibytes}M
mount_image "$image" "$directory"`;

/**
 * The kernel may be writing, for the last `fsync` of the node or for somebody's `sync`. A copy is whole if no
 * write was under way before it, and none was done when it was finished.
 */
const losingPower = `${beginning}${mounting}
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
 * The disk goes on by itself after a while: nothing can end a process that waits for it. A file beside the
 * image names the stall that is in force, so that an earlier one does not end it.
 */
const stalling = `${beginning}
directory=$1 stalled=$2 stall=$3
message=$(LC_ALL=C fsfreeze -f "$directory" 2>&1) || case "$message" in
  *busy* | *'Read-only'*) exit 0 ;; # It stalls already, or refuses all writes.
  *) echo "$message" >&2; exit 1 ;;
esac
echo "$stall" >"$stalled"
setsid sh -c 'sleep ${stallMsMax / 1_000}; [ "$(cat "$1")" != "$2" ] || fsfreeze -u "$0"' \
  "$directory" "$stalled" "$stall" </dev/null >/dev/null 2>&1 &`;

const resuming = `${beginning}
directory=$1 stalled=$2
rm -f "$stalled"
fsfreeze -u "$directory" 2>/dev/null || true`;

/** The files that fill the disk lie in the folder that the file system keeps for itself. */
const filling = `${beginning}
directory=$1
room=$(df -B1 --output=avail "$directory" | tail -n 1)
fallocate -l "$room" "$directory/lost+found/full" || true
cat /dev/zero 2>/dev/null >"$directory/lost+found/rest" || true`;

/**
 * The kernel has a file for it: after an error of the file system it takes no more writes. The disk is
 * stalled meanwhile. Otherwise the kernel may report success for an `fsync` that is under way, and lose its
 * data.
 */
const refusing = `${beginning}
directory=$1
device=$(readlink -f "/sys/dev/block/$(mountpoint -d "$directory")")
thaw=true
if fsfreeze -f "$directory" 2>/dev/null; then thaw='fsfreeze -u'; fi
echo 'the lab has the disk fail' >"/sys/fs/ext4/$(basename "$device")/trigger_fs_error"
$thaw "$directory" 2>/dev/null || true`;

const removing = `${beginning}
directory=$1 image=$2
umount -l "$directory"
rm -f "$image" "$3"`;

export class LoopDisk {
  readonly #shell: RootShell;
  readonly #directory: string;
  readonly #imagePrefix: string;
  #images = 0;
  #stalls = 0;
  #isStalled = false;

  /**
   * @param directory over which the disk is mounted
   * @param imagePrefix the beginning of the paths of its image files
   */
  constructor(shell: RootShell, directory: string, imagePrefix: string) {
    this.#shell = shell;
    this.#directory = directory;
    this.#imagePrefix = imagePrefix;
  }

  /** Mounts a new disk, which begins with the files of the directory itself and their owners. */
  async insert(): Promise<void> {
    await this.#shell(inserting, this.#directory, this.#nextImage());
  }

  /** Takes away data that was not flushed. No process may use the disk meanwhile. */
  async losePower(): Promise<void> {
    const image = this.#image;
    await this.#shell(losingPower, this.#directory, image, this.#nextImage());
  }

  /** Writers wait, until `resume` or for `stallMsMax` at most. Earlier writes are flushed. */
  async stall(): Promise<void> {
    this.#isStalled = true;
    this.#stalls += 1;
    await this.#shell(stalling, this.#directory, this.#stallFile, `${this.#stalls}`);
  }

  async resume(): Promise<void> {
    if (!this.#isStalled) return;
    this.#isStalled = false;
    await this.#shell(resuming, this.#directory, this.#stallFile);
  }

  /** Every write is refused until `losePower`. */
  async fail(how: DiskFailure): Promise<void> {
    await this.#shell(how === 'full' ? filling : refusing, this.#directory);
  }

  async renew(): Promise<void> {
    await this.remove();
    await this.insert();
  }

  /** Takes the disk away, with all that it holds; the directory is as it was. */
  async remove(): Promise<void> {
    await this.#shell(removing, this.#directory, this.#image, this.#stallFile);
  }

  get #image(): string {
    return `${this.#imagePrefix}.${this.#images}`;
  }

  get #stallFile(): string {
    return `${this.#imagePrefix}.stalled`;
  }

  /** A name that was never used: `mount` may take a known one for an image that it has mounted already. */
  #nextImage(): string {
    this.#images += 1;
    return this.#image;
  }
}

export interface NodeDisks {
  /** Empty if the machine cannot mount disks that lose their power. */
  readonly disks: ReadonlyMap<NodeId, LoopDisk>;
  /** The reason for that, as a clause. */
  readonly steadyPower: string | undefined;
}

export function noDisks(steadyPower: string): NodeDisks {
  return { disks: new Map(), steadyPower };
}

/** Inserts all of the disks, or none. */
export async function insertDisks(disks: ReadonlyMap<NodeId, LoopDisk>): Promise<NodeDisks> {
  const all = [...disks.values()];
  const inserted = await Promise.allSettled(all.map((disk) => disk.insert()));
  const failed = inserted.find((result) => result.status === 'rejected');
  if (failed === undefined) return { disks, steadyPower: undefined };
  await Promise.allSettled(all.map((disk) => disk.remove()));
  return noDisks(`this machine does not mount the disks for it (${complaintOf(failed.reason)})`);
}

/** The last line that the script printed, without its full stop. */
function complaintOf(error: unknown): string {
  const lines = messageOf(error).trim().split('\n');
  return (lines.at(-1) ?? '').trim().replace(/\.$/, '');
}
