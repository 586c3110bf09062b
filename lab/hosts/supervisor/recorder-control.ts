/**
 * The control experiments that keep a node from being blamed for the recorder. A node that does not start under
 * the recorder is started once without it. If that fails too, and the recorder had rebuilt the node's directory, a
 * trial cluster shows whether the rebuilding is the cause.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { NodeStartError, type ClusterOptions, type CreateCluster } from '../../cluster/cluster.ts';
import type { RecordedDisk } from '../../disks/recorded-disk.ts';
import { recorderFindings, type RecorderFindings } from '../../disks/recorder-findings.ts';
import { IncompleteRecord, RecorderLimit, RecorderSkip } from '../../disks/recording.ts';
import type { NodeId } from '../../formats/history/history.ts';

/** One start of a node, which may take several launches. */
export interface NodeStart {
  /** Whether the node has never been ready in this cluster. */
  readonly isFirst: boolean;
  /** Whether the lab has ended the node during this start. It must then stay down. */
  isCancelled(): boolean;
  /** Resolves when the node is ready. @param note for the node's log, if this is not the first launch */
  launch(note?: string): Promise<void>;
  kill(): Promise<void>;
}

type ControlledDisk = Pick<RecordedDisk, 'bypassRecorder' | 'markNextStart' | 'isRebuilt'>;

const quotedCharactersMax = 120;

export class RecorderControl {
  /** Set once the recorder has kept one of this cluster's nodes from starting. They then start without it. */
  skip: RecorderSkip | undefined;
  readonly findings: RecorderFindings;
  readonly #options: ClusterOptions;
  readonly #create: CreateCluster;

  /** @param create creates a cluster of the same kind */
  constructor(options: ClusterOptions, create: CreateCluster) {
    this.findings = recorderFindings(options);
    this.#options = options;
    this.#create = create;
  }

  /**
   * Starts a node. If it starts only without the recorder, it keeps running that way, and `skip` is set.
   * @throws RecorderLimit if that shows only in the middle of a test, which then has no verdict
   */
  async start(node: NodeId, disk: ControlledDisk, start: NodeStart): Promise<void> {
    const { starts } = this.findings;
    disk.bypassRecorder(this.skip !== undefined);
    if (this.skip !== undefined || this.#options.isTrial === true) return start.launch();
    const { isRebuilt } = disk;
    const rewind = disk.markNextStart();
    const failure = await failureOf(start.launch());
    if (failure === undefined) return void starts.set(node, 'recorded');
    if (failure.reason === 'bad-status' || starts.get(node) === 'neither-way') throw failure;

    const startsAgain = async (isRecorded: boolean): Promise<boolean> => {
      // A restarted node that never became ready may still have responded to its peers, so it must keep its data.
      if (!start.isCancelled() && (start.isFirst || failure.reason === 'exited')) await rewind();
      if (start.isCancelled()) throw failure;
      disk.bypassRecorder(!isRecorded);
      const note = `starting the node again, ${isRecorded ? 'under' : 'without'} the recorder`;
      const again = await failureOf(start.launch(note));
      if (start.isCancelled()) throw failure;
      return again === undefined;
    };
    if (!(await startsAgain(false))) {
      if (start.isFirst && !starts.has(node)) starts.set(node, 'neither-way');
      // A trial that cannot be run does not clear the node.
      if (isRebuilt) this.findings.rejectsRebuilt ??= this.#rejectsRebuilt().catch(() => false);
      if (!isRebuilt || (await this.findings.rejectsRebuilt) !== true) throw failure;
      const cause = 'does not start on a directory that the recorder has rebuilt, even if nothing is lost';
      throw new RecorderLimit(this.#giveUp(`${node} ${cause}`, failure));
    }
    const cause = `${node} starts only without the recorder, which rules out io_uring, setuid programs and tracers such as LeakSanitizer`;
    const isBeforeTest = start.isFirst && this.#options.voters.includes(node);
    if (isBeforeTest && !starts.has(node)) return void this.#giveUp(cause, failure);
    // The node has worked under the recorder before, so its failure may have been chance.
    await start.kill();
    if (!(await startsAgain(true))) throw new RecorderLimit(this.#giveUp(cause, failure));
    await start.kill();
    throw failure;
  }

  /** Gives up a cluster's disk faults once a record is incomplete, so that its run goes on. A test case is repeated instead. */
  checkRecords(disks: readonly Pick<RecordedDisk, 'problem'>[]): void {
    const { problem } = disks.find((disk) => disk.problem !== undefined) ?? {};
    if (problem !== undefined && this.#options.alone === undefined)
      this.skip ??= new IncompleteRecord(problem).skip;
  }

  #giveUp(cause: string, { output }: NodeStartError): RecorderSkip {
    const lastLine = output.trim().split('\n').at(-1)?.slice(0, quotedCharactersMax) ?? '';
    const printed = lastLine === '' ? '' : ` (it printed ${JSON.stringify(lastLine)})`;
    this.findings.skip ??= new RecorderSkip(
      `power cuts and disk faults cannot be injected: ${cause}${printed}`,
    );
    return (this.skip = this.findings.skip);
  }

  /**
   * Whether a new node restarts on its own directory, but not on an exact rebuild. It may check something that a
   * rebuild cannot keep, such as an inode number. The trial has its own cluster, so that no peer sees it.
   */
  async #rejectsRebuilt(): Promise<boolean> {
    const { runId, firstPort: _taken, ...options } = this.#options;
    const node = options.alone ?? options.voters[0] ?? '';
    await using stack = new AsyncDisposableStack();
    const logDirectory = await mkdtemp(join(tmpdir(), 'raft-lab-trial-'));
    stack.defer(() => rm(logDirectory, { recursive: true, force: true }));
    const changes = { runId: `${runId}-trial`, logDirectory, isTrial: true, prefersLoopDisks: false };
    const trial = stack.use(await this.#create({ ...options, ...changes }));
    const recording = trial.recording?.(node);
    if (recording === undefined) return false;
    const restarts = async (rebuilds: boolean): Promise<boolean> => {
      await trial.wipe(node);
      if ((await failureOf(trial.start(node))) !== undefined) return false;
      await trial.kill(node);
      const { base, operations } = await recording.read();
      if (rebuilds) await recording.restore(base.after(operations));
      return (await failureOf(trial.start(node))) === undefined;
    };
    return !(await restarts(true)) && (await restarts(false));
  }
}

/** Resolves with the error if the node is what failed to start. Any other error is the lab's, and is rethrown. */
function failureOf(starting: Promise<void>): Promise<NodeStartError | undefined> {
  return starting.then(
    () => undefined,
    (error: unknown) => {
      if (error instanceof NodeStartError) return error;
      throw error;
    },
  );
}
