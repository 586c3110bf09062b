/**
 * The control experiments that keep a node from being blamed for the recorder. A node that does not start under
 * the recorder is launched again, with and without it. If the recorder had rebuilt the node's directory, a trial
 * cluster shows whether the rebuilding is the cause.
 *
 * Invariant: a node's files are rewound only if it cannot have reached a peer since. A vote or an acknowledgement
 * is a promise, and a node that has forgotten one makes a correct cluster fail.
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

/** What the cluster knows about a node that starts. */
export interface NodeStanding {
  /** Whether the failure counts against nobody, as when a joiner exits because it has not been added yet. */
  isExcused(failure: NodeStartError): boolean;
  /** False only if the node has certainly sent nothing to a peer since the cluster was created. */
  hasContactedPeers(): Promise<boolean>;
}

type ControlledDisk = Pick<RecordedDisk, 'bypassRecorder' | 'markNextStart' | 'isRebuilt'>;

/** Why a start has failed. */
interface Diagnosis {
  readonly culprit: 'node' | keyof typeof limitations;
  /** Whether the experiment has left the node running, without the recorder. */
  readonly isRunning: boolean;
}

/** What the user is told about a node whose failed start was the lab's doing. */
const limitations = {
  recorder:
    'starts only without the recorder, which rules out io_uring, setuid programs and tracers such as LeakSanitizer',
  rebuild: 'does not start on a directory that the recorder has rebuilt, even if nothing is lost',
};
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
   * @throws RecorderLimit if that shows only in the middle of a test, which then has no verdict. A joiner is
   * launched again instead, without the recorder.
   */
  async start(node: NodeId, disk: ControlledDisk, start: NodeStart & NodeStanding): Promise<void> {
    disk.bypassRecorder(this.skip !== undefined);
    if (this.skip !== undefined || this.#options.isTrial === true) return start.launch();
    const failed = await this.#launchUnderRecorder(node, disk, start);
    if (failed === undefined) return;
    const { culprit, isRunning } = await this.#findCulprit(failed);
    if (culprit === 'node') throw failed.failure;
    const skip = this.#giveUp(`${node} ${limitations[culprit]}`, failed.failure);
    if (!isRunning) throw new RecorderLimit(skip);
  }

  /** Gives up a cluster's disk faults once a record is incomplete, so that its run goes on. A test case is repeated instead. */
  checkRecords(disks: readonly Pick<RecordedDisk, 'problem'>[]): void {
    const { problem } = disks.find((disk) => disk.problem !== undefined) ?? {};
    if (problem !== undefined && this.#options.alone === undefined)
      this.skip ??= new IncompleteRecord(problem).skip;
  }

  /** Returns undefined if the node has become ready. */
  async #launchUnderRecorder(
    node: NodeId,
    disk: ControlledDisk,
    start: NodeStart & NodeStanding,
  ): Promise<FailedStart | undefined> {
    const wasRebuilt = disk.isRebuilt;
    const rewind = disk.markNextStart();
    const failure = await failureOf(start.launch());
    if (failure !== undefined)
      return {
        node,
        disk,
        start,
        failure,
        rewind,
        wasRebuilt,
        hasFakePeers: this.#options.alone !== undefined,
      };
    this.findings.starts.set(node, 'recorded');
    return undefined;
  }

  /** Suspects the recorder first, and then the rebuilt directory. The node is to blame only if neither is. */
  async #findCulprit(failed: FailedStart): Promise<Diagnosis> {
    if (!this.#isWorthExperiment(failed)) return { culprit: 'node', isRunning: false };
    const again = new Relaunches(failed);
    // No disk fault has begun before a voter's very first start, so the node can simply go on without the recorder.
    const mayKeepRunning = this.#hasNeverStarted(failed) && this.#options.voters.includes(failed.node);
    const isRecorderToBlame = await (mayKeepRunning ? again.starts('without') : again.startsOnlyWithout());
    if (isRecorderToBlame) return { culprit: 'recorder', isRunning: mayKeepRunning };
    if (!again.wasReady && this.#hasNeverStarted(failed))
      this.findings.starts.set(failed.node, 'neither-way');
    return { culprit: (await this.#isRebuildToBlame(failed, again)) ? 'rebuild' : 'node', isRunning: false };
  }

  /** A node that sent a malformed status has run, and one that starts neither way has had its experiment. */
  #isWorthExperiment({ node, start, failure }: FailedStart): boolean {
    return (
      failure.reason !== 'bad-status' &&
      this.findings.starts.get(node) !== 'neither-way' &&
      !start.isExcused(failure)
    );
  }

  /** Whether no cluster of this program has seen how the node starts. */
  #hasNeverStarted({ node, start }: FailedStart): boolean {
    return start.isFirst && !this.findings.starts.has(node);
  }

  async #isRebuildToBlame({ wasRebuilt, hasFakePeers }: FailedStart, again: Relaunches): Promise<boolean> {
    // Among fake peers, a node that became ready has done so on rewound files, which are rebuilt too.
    const hasStartedOnRebuilt = hasFakePeers && again.wasReady;
    if (!wasRebuilt || hasStartedOnRebuilt) return false;
    // A trial that cannot be run does not clear the node.
    return (this.findings.rejectsRebuilt ??= this.#rejectsRebuilt().catch(() => false));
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
    const { runId, firstPort: _taken, stepping: _unattended, ...options } = this.#options;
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

interface FailedStart {
  readonly node: NodeId;
  readonly disk: ControlledDisk;
  readonly start: NodeStart & NodeStanding;
  readonly failure: NodeStartError;
  /** Gives the node the files that it had before the failure. */
  readonly rewind: () => Promise<void>;
  /** Whether the recorder had rebuilt the directory on which the node failed. */
  readonly wasRebuilt: boolean;
  readonly hasFakePeers: boolean;
}

/** The further launches of a node whose start has failed. Each throws that failure if the lab ends the node. */
class Relaunches {
  wasReady = false;
  readonly #failed: FailedStart;

  constructor(failed: FailedStart) {
    this.#failed = failed;
  }

  /** Returns whether the node has become ready. If so, it keeps running. */
  async starts(how: 'under' | 'without'): Promise<boolean> {
    const { disk, start, failure, rewind } = this.#failed;
    if ((await this.#mayRewind()) && !start.isCancelled()) await rewind();
    if (start.isCancelled()) throw failure;
    disk.bypassRecorder(how === 'without');
    const again = await failureOf(start.launch(`starting the node again, ${how} the recorder`));
    if (start.isCancelled()) throw failure;
    this.wasReady ||= again === undefined;
    return again === undefined;
  }

  /**
   * Tells a limit of the recorder from a failure by chance, and leaves the node down. The launch without the recorder
   * comes last, because it could finish the very recovery that the recorder prevents. For a node that hangs it comes
   * first, to save a timeout.
   */
  async startsOnlyWithout(): Promise<boolean> {
    return this.#failed.failure.reason === 'exited'
      ? !(await this.#startsOnce('under')) && (await this.#startsOnce('without'))
      : (await this.#startsOnce('without')) && !(await this.#startsOnce('under'));
  }

  async #startsOnce(how: 'under' | 'without'): Promise<boolean> {
    const isReady = await this.starts(how);
    if (isReady) await this.#failed.start.kill();
    return isReady;
  }

  /** Fake peers drop all messages during a start. Real peers may get a response long before the node is ready. */
  async #mayRewind(): Promise<boolean> {
    const { start, failure, hasFakePeers } = this.#failed;
    if (this.wasReady) return false;
    if (hasFakePeers) return start.isFirst || failure.reason === 'exited';
    return start.isFirst && !(await start.hasContactedPeers());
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
