/**
 * The end of every scene after which a node may have lost something, or done it twice. It leads once more, and its
 * registers and its acknowledgements to clients have to agree with its committed log, whatever the scene was about.
 */
import type { LearnedWrite } from './commands.ts';
import { Broken, NotSetUp } from './outcome.ts';
import { outcomeInWords } from './scene-client.ts';
import type { Scene } from './scene.ts';

/** Longest election time-outs that the node gets to lead. After many scenes the others have newer logs. */
const electionsWaited = 3;

interface LoggedWrite extends LearnedWrite {
  /** Whether the node appended it for a client, and not a leader before it. */
  readonly isOwn: boolean;
}

/** Whether the node had to make its state anew, or a client has sent a request again. */
export function mayContradictLog({ hasRestored, promises }: Scene): boolean {
  const requests = promises.told.flatMap(({ request }) => request ?? []);
  return hasRestored || new Set(requests).size < requests.length;
}

/** Throws `Broken` if the node contradicts its log. A node that does not lead, or whose log is not known, is let go. */
export async function compareWithLog(scene: Scene): Promise<void> {
  // Commands of compare-and-sets are not learned.
  if (scene.client.hasSwapped || !(await leads(scene))) return;
  const { index } = scene.latestLog.last;
  const log = committedWrites(scene);
  if (log === undefined) return;
  const expected = registersAfter(withoutRepetitions(log));
  const repeated = registersAfter(log);
  for (const key of new Set(['x', ...expected.keys()])) {
    const outcome = await scene.client.read(key);
    if (outcome.type !== 'ok' || outcome.answer.f !== 'read') return;
    // A client's write that was still under way may have come in between.
    if (scene.latestLog.last.index !== index) return;
    const value = expected.get(key) ?? null;
    if (outcome.answer.value !== value)
      throw new Broken(
        `${key} = ${JSON.stringify(value)}, as its committed log has it`,
        `n1 answers ${outcomeInWords(outcome)}`,
        outcome.answer.value === repeated.get(key) ? 'retries-once' : 'applied-in-order',
      );
  }
  mustHaveAcknowledged(scene, log);
}

async function leads(scene: Scene): Promise<boolean> {
  scene.fate = () => 'answered';
  const limitMs = electionsWaited * scene.settings.electionMs[1];
  try {
    const leading = scene.letLeadAndCommit('y', 'four').then(() => true);
    return (await scene.time.within(leading, limitMs)) ?? false;
  } catch (error) {
    if (error instanceof NotSetUp) return false;
    throw error;
  }
}

/** The writes in the committed log; undefined unless each entry is known. */
function committedWrites({ commands, latestLog, log }: Scene): readonly LoggedWrite[] | undefined {
  const entries = log.upTo(latestLog.last, commands.first.length);
  const writes = entries
    ?.filter(({ entry }) => entry.configuration === undefined && (entry.command ?? null) !== null)
    .map(({ entry, isOwn }) => ({ write: commands.writeIn(entry), isOwn }));
  if (writes?.some(({ write }) => write === undefined)) return undefined;
  return writes?.flatMap(({ write, isOwn }) => (write === undefined ? [] : { ...write, isOwn }));
}

/** A request that is sent again takes effect once. */
function withoutRepetitions(log: readonly LoggedWrite[]): readonly LoggedWrite[] {
  const requests = new Set<string>();
  return log.filter(({ request }) => {
    if (request === undefined) return true;
    if (requests.has(request)) return false;
    requests.add(request);
    return true;
  });
}

function registersAfter(log: readonly LoggedWrite[]): ReadonlyMap<string, string> {
  return new Map(log.map(({ key, value }) => [key, value]));
}

/** Throws `Broken` if a write is gone that a client was told is done. */
function mustHaveAcknowledged(scene: Scene, log: readonly LoggedWrite[]): void {
  const acknowledged = scene.promises.told.filter(({ outcome }) => outcome === 'ok');
  for (const value of new Set(acknowledged.map((told) => told.value))) {
    const entries = log.filter((write) => write.isOwn && write.value === value);
    // A request that is sent again needs no second entry.
    if (entries.some(({ request }) => request !== undefined)) continue;
    if (entries.length >= acknowledged.filter((told) => told.value === value).length) continue;
    const write = JSON.stringify(value.slice(0, 20));
    throw new Broken(
      'every write that was answered 200 in the committed log',
      `the log of n1 lacks a write of ${write}, which it had acknowledged`,
      'committed-never-changes',
    );
  }
}
