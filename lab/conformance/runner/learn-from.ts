/** Lets a node lead once among right peers, before it is asked or played with, and learns something from it. */
import { NodeStartError, type Cluster } from '../../cluster/cluster.ts';
import type { Feature } from '../../formats/history/features.ts';
import { statusSchema } from '../../formats/history/history.ts';
import { usage } from '../../support/lab-error.ts';
import { parseJson } from '../../support/parse-json.ts';
import { noCommands } from '../harness/commands.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import { lostTo } from '../harness/delivery.ts';
import { RuleBreach, isSilence, NotSetUp } from '../harness/outcome.ts';
import type { HarnessSettings } from '../harness/settings.ts';
import { Harness } from '../harness/harness.ts';

/** Starts the node, and learns something from it. Throws `NodeNotTestable` if it does not lead and commit. */
export async function learnFrom<T>(
  cluster: Cluster,
  settings: HarnessSettings,
  learnIn: (harness: Harness) => Promise<T>,
): Promise<T> {
  await using harness = new Harness({ cluster, settings, commands: noCommands, features: [] });
  // Each rule has its question. And a new log may begin with committed entries, which are learned only here.
  harness.judge.isLearning = true;
  // n5 has no entry until it needs a snapshot. The node may lead as soon as it runs.
  harness.peers.fate = lostTo('n5');
  try {
    await harness.begin();
    const { body } = await harness.client.operate('GET', '/status');
    const status = statusSchema.pick({ features: true }).safeParse(parseJson(body)).data;
    const features = (status?.features ?? []) as readonly Feature[];
    if (!features.includes('rpc'))
      throw usage(
        'the node cannot be asked: it does not list "rpc" among the features in /status, so it does not speak the calls of docs/rpc.md. Test it in a cluster with "raft-lab test"',
      );
    harness.features = features;
    return await learnIn(harness);
  } catch (error) {
    const cause = harness.judge.causeOf(error);
    if (!(cause instanceof NotSetUp || cause instanceof RuleBreach || isSilence(cause))) throw cause;
    const features = isSilence(cause) ? undefined : harness.features;
    throw new NodeNotTestable(cause, harness.judge.conversation.lines, harness.time.wasBusy, features);
  }
}

const learnsMax = 5;

/** A right node can lose its leadership on a busy machine, and then it is learned from once more. */
export async function inSpiteOfLoad<T>(learnOnce: () => Promise<T>, standstills: () => number): Promise<T> {
  for (let tries = 1; ; tries += 1) {
    const before = standstills();
    try {
      return await learnOnce();
    } catch (error) {
      if (!(error instanceof NodeNotTestable)) throw error;
      error.wasBusy ||= standstills() > before;
      if (!error.wasBusy || tries === learnsMax) throw error;
    }
  }
}

/** The node did not even lead and commit when all its peers were right and answered at once. */
export class NodeNotTestable extends Error {
  override readonly name = 'NodeNotTestable';
  readonly why: string;
  readonly conversation: readonly TranscriptEntry[];
  /** The machine may be the reason, and not the node: processes waited for a processor, or the lab stalled. */
  wasBusy: boolean;
  readonly commands = noCommands;
  /** A node that runs can be asked what needs no commands. */
  readonly isRunning: boolean;
  readonly features: readonly Feature[];

  /** @param features of a node that runs */
  constructor(
    cause: Error,
    conversation: readonly TranscriptEntry[],
    wasBusy = false,
    features?: readonly Feature[],
  ) {
    const why =
      cause instanceof NodeStartError
        ? `${cause.message}\n${cause.output}`.trimEnd()
        : `it does not lead and commit writes yet: ${cause instanceof NotSetUp ? cause.why : cause.message}`;
    super(`The node could not be asked: ${why}`, { cause });
    this.why = why;
    this.conversation = conversation;
    this.wasBusy = wasBusy;
    this.isRunning = features !== undefined;
    this.features = features ?? [];
  }
}
