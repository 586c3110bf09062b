/** Runs the scripts of a crash-point test case, with at most one fault, and records the node's file operations. */
import type { IndexedMessage } from '../../check/invariants/messages/message-index.ts';
import type { CallFault, FileRecord, DiskRecording } from '../../disks/recording.ts';
import type { Commands } from '../harness/commands.ts';
import type { CrashScript, CallFaultKind } from '../harness/crash-plan.ts';
import { allLost } from '../harness/delivery.ts';
import type { Harness } from '../harness/harness.ts';
import { ignoreTestEnd, Inconclusive, isNoResponse, Skipped } from '../harness/outcome.ts';
import { realNode } from '../harness/settings.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import { watchMoments, type CrashMoment } from './moments.ts';
import { recordingOf } from './recording-of.ts';

/** The positions in the record from `from` to `to`. */
interface Span {
  readonly from: number;
  readonly to: number;
}

export interface RecordedRun {
  readonly record: FileRecord;
  /** The points at which the test case cuts the power. Undefined if the fault affected no call. */
  readonly points: Span | undefined;
  /** The operations of each script's action. */
  readonly actions: readonly Span[];
  readonly moments: readonly CrashMoment[];
  readonly messages: readonly IndexedMessage[];
  readonly transcript: readonly TranscriptEntry[];
  /** The harness's commands at the end, which include the entries that the node appended at startup. */
  readonly commands: Commands;
}

export interface ScriptedFault {
  readonly kind: CallFaultKind;
  /** The index of the script whose action the fault affects. The other scripts do not run. */
  readonly script: number;
  /** Which of the action's writes or flushes it affects, from 1. */
  readonly nth: number;
}

export const callFaults = {
  'kill-before-flush': { call: 'flush', effect: 'block' },
  'failed-write': { call: 'write', effect: 'fail' },
  'short-write': { call: 'write', effect: 'shorten' },
  'partial-write': { call: 'write', effect: 'shorten-then-fail' },
  'failed-flush': { call: 'flush', effect: 'fail' },
} as const satisfies Record<CallFaultKind, Omit<CallFault, 'nth'>>;

/** Each flush takes this long, so that a response that does not wait for the flush reaches the lab first. */
const flushMs = 15;
/** A node may keep writing after it has responded. It counts as done after this long without an operation. */
const quietMs = 150;
/** Some nodes write at every heartbeat, and are never quiet. */
const quietWaitsMax = 4;
/** How long a node gets to finish a script after a fault. It may also exit, or stop responding. */
const afterFaultMs = 2_500;

/** Starts the node, and leaves it killed. */
export async function recordRun(
  harness: Harness,
  scripts: readonly CrashScript[],
  fault?: ScriptedFault,
): Promise<RecordedRun> {
  const recording = recordingOf(harness.cluster);
  using _kept = recording.keepOperations();
  const moments = watchMoments(harness, recording);
  await harness.start();
  // The node may have started only without the recorder.
  recordingOf(harness.cluster);
  const firstMessage = moments[1]?.position ?? recording.position();
  using _held = recording.holdFlushes(flushMs);
  // Without scripts, the node only has to show that it works.
  if (scripts.length === 0) await harness.electNode();
  // The node must not be elected, because the scripts decide which entries its log has.
  harness.peers.deliveryFilter = allLost;
  const actions: Span[] = [];
  for (const script of scripts.filter((_, at) => fault === undefined || at === fault.script)) {
    const step = await script(harness);
    const from = await untilQuiet(harness, recording);
    if (fault !== undefined) {
      await runWithFault(harness, recording, step, fault);
      actions.push({ from, to: recording.position() });
      continue;
    }
    await step.action();
    actions.push({ from, to: await untilQuiet(harness, recording) });
    await step.followUp();
  }
  await untilQuiet(harness, recording);
  harness.stopLeader();
  await harness.cluster.kill(realNode);
  harness.judge.throwIfEntryLost(undefined);
  const record = await recording.read();
  const end = recording.position();
  const injection = record.operations.find(({ kind }) => kind === 'injection');
  const points =
    fault === undefined
      ? { from: actions[0]?.from ?? moments[0]?.position ?? 0, to: scripts.length === 0 ? firstMessage : end }
      : injection && { from: injection.index + 1, to: end };
  const { judge, commands } = harness;
  const seen = {
    moments: [...moments],
    messages: [...judge.index.messages],
    transcript: judge.transcript.lines,
  };
  return { record, points, actions, commands, ...seen };
}

async function runWithFault(
  harness: Harness,
  recording: DiskRecording,
  { action, followUp }: Awaited<ReturnType<CrashScript>>,
  { kind, nth }: ScriptedFault,
): Promise<void> {
  const { time, cluster } = harness;
  using injected = recording.inject({ ...callFaults[kind], nth });
  if (kind === 'kill-before-flush') {
    action().catch(ignoreUnfinished);
    await time.within(injected.hit, afterFaultMs);
    // Cancel the fault only when the node is gone, because the blocked flush would otherwise take effect.
    await cluster.kill(realNode);
    injected[Symbol.dispose]();
    await harness.restart('kill');
  } else harness.mayExit = true;
  const exited = new Promise((resolve) => cluster.onExit(resolve));
  const script = action()
    .then(() => untilQuiet(harness, recording))
    .then(followUp);
  await time.within(Promise.race([script.catch(ignoreUnfinished), exited]), afterFaultMs);
}

/** After a fault the node need not finish a script. A violation is not lost, because the judge keeps it. */
function ignoreUnfinished(error: unknown): void {
  if (!(error instanceof Inconclusive || error instanceof Skipped || isNoResponse(error)))
    ignoreTestEnd(error);
}

/** Returns the position at which the node has stopped writing. */
async function untilQuiet({ time }: Harness, recording: DiskRecording): Promise<number> {
  for (let waits = 0; waits < quietWaitsMax; waits += 1) {
    const before = recording.position();
    await time.wait(quietMs);
    if (recording.position() === before) break;
  }
  return recording.position();
}
