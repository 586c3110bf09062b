/** The interface of a disk that supports power cuts and disk faults, and the choice between the two kinds. */
import type { NodeId } from '../formats/history/history.ts';
import type { DiskFailure } from '../formats/plan/plan.ts';
import { withoutDiskFaults, type Skip } from '../support/check-outcome.ts';
import { messageOf, usage } from '../support/lab-error.ts';
import { type ProgramIdentity, recorderFindings } from './recorder-findings.ts';

/** `LoopDisk` and `RecordedDisk` implement this. `testing/disks.conformance.ts` tests both. */
export interface Disk {
  /** Whether the node may get write errors that the lab has injected. */
  readonly injectsErrors?: boolean;
  /** Attaches the disk to the node's directory. The files that are already there count as flushed. */
  mount(): Promise<void>;
  /** Discards all unflushed data, and repairs a failed disk. The node must be down. */
  losePower(): Promise<void>;
  /** Blocks writes and flushes until `resume` is called or `stallMsMax` has passed. */
  stall(): Promise<void>;
  resume(): Promise<void>;
  /** Flushes the files that the lab itself has put into the directory. The node must be down. */
  flush(): Promise<void>;
  /** Makes every write fail until `losePower`. */
  fail(how: DiskFailure): Promise<void>;
  /** Replaces the disk with an empty one. The node must be down. */
  renew(): Promise<void>;
  /** Detaches the disk, and releases its resources. */
  remove(): Promise<void>;
}

export interface NodeDisks {
  /** Empty if the machine supports no kind of disk. */
  readonly disks: ReadonlyMap<NodeId, Disk>;
  /** The reason why `disks` is empty, or undefined if the disks were mounted. */
  readonly diskFaultsSkipped: Skip | undefined;
}

type DiskKind = 'recorder' | 'loop';

/** For each kind, a function that creates all the disks of a cluster, or throws the reason why it cannot. */
/** The options of a cluster that decide which kind of disk is tried first. */
interface DiskPreference {
  readonly alone?: NodeId;
  readonly isPooled?: boolean;
  readonly prefersLoopDisks?: boolean;
}

type DiskFactories = Readonly<Record<DiskKind, () => Promise<ReadonlyMap<NodeId, Disk>>>>;

/** Mounts the first kind of disk that this machine and the node support. All nodes get the same kind, or none. */
export async function mountDisks(
  options: DiskPreference & ProgramIdentity,
  create: DiskFactories,
): Promise<NodeDisks> {
  const { skip } = recorderFindings(options);
  const reasons: string[] = [];
  for (const kind of diskKinds(options)) {
    if (kind === 'recorder' && skip !== undefined) continue;
    try {
      const disks = await create[kind]();
      await mountAll([...disks.values()]);
      return { disks, diskFaultsSkipped: undefined };
    } catch (error) {
      reasons.push(
        `${kind === 'loop' ? 'loop devices are' : 'the recorder is'} not available (${lastLineOf(error)})`,
      );
    }
  }
  if (skip !== undefined) return { disks: new Map(), diskFaultsSkipped: skip };
  return noDisks(reasons.length === 0 ? 'RAFT_LAB_DISKS is set to none' : reasons.join(', and '));
}

export function noDisks(cause: string, remedy?: string): NodeDisks {
  return { disks: new Map(), diskFaultsSkipped: withoutDiskFaults(cause, remedy) };
}

/**
 * Returns the kinds of disk to try, in order. A single node among fake peers prefers the recorder, so that the
 * conformance tests give the same results for every user. A whole cluster prefers loop devices, which are
 * faster, unless it is pooled: they are expensive to set up.
 * The environment variable `RAFT_LAB_DISKS` can select one kind.
 * @throws LabError `usage` if the variable has an unknown value
 */
export function diskKinds(
  { alone, isPooled = false, prefersLoopDisks = alone === undefined && !isPooled }: DiskPreference,
  selected = process.env.RAFT_LAB_DISKS ?? '',
): DiskKind[] {
  if (selected === '' || selected === 'auto')
    return prefersLoopDisks ? ['loop', 'recorder'] : ['recorder', 'loop'];
  if (selected === 'recorder' || selected === 'loop') return [selected];
  if (selected === 'none') return [];
  throw usage(`RAFT_LAB_DISKS must be auto, recorder, loop or none, but is ${JSON.stringify(selected)}.`);
}

async function mountAll(disks: readonly Disk[]): Promise<void> {
  const mounted = await Promise.allSettled(disks.map((disk) => disk.mount()));
  const failed = mounted.find((result) => result.status === 'rejected');
  if (failed === undefined) return;
  await Promise.allSettled(disks.map((disk) => disk.remove()));
  throw failed.reason;
}

/** Returns the last line of an error, such as a failed script's error output, without a trailing period. */
function lastLineOf(error: unknown): string {
  const lines = messageOf(error).trim().split('\n');
  return (lines.at(-1) ?? '').trim().replace(/\.$/, '');
}
