/**
 * The end of every scene after which a node may have lost something, or done it twice. It leads once more, and its
 * registers and its acknowledgements to clients have to agree with its committed log, whatever the scene was about.
 */
import type { LogEntry } from '../../formats/history/rpc.ts';
import type { LearnedWrite } from './commands.ts';
import { allDelivered } from './delivery.ts';
import { RuleBreach, comesAbout } from './outcome.ts';
import { describeOutcome, valueIn } from './client.ts';
import type { Harness } from './harness.ts';

/** Longest election time-outs that the node gets to lead. After many scenes the others have newer logs. */
const electionsWaited = 3;

interface LoggedWrite extends LearnedWrite {
  /** Whether the node appended it for a client, and not a leader before it. */
  readonly isOwn: boolean;
}

/** Whether the node had to make its state anew, or a client has sent a request again. */
export function mayContradictLog({ judge }: Harness): boolean {
  const requests = judge.promises.toClients.flatMap(({ request }) => request ?? []);
  return judge.hasRestored || new Set(requests).size < requests.length;
}

/** Throws `RuleBreach` if the node contradicts its log. A node that does not lead, or whose log is not known, is let go. */
export async function compareWithLog(harness: Harness): Promise<void> {
  // Commands of compare-and-sets are not learned.
  if (harness.client.hasSwapped || !(await leads(harness))) return;
  const { index } = harness.peers.latestLog.last;
  const log = committedWrites(harness);
  if (log === undefined) return;
  const expected = registersAfter(withoutRepetitions(log));
  const repeated = registersAfter(log);
  for (const key of new Set(['x', ...expected.keys()])) {
    const outcome = await harness.client.read(key);
    const valueRead = valueIn(outcome);
    if (valueRead === undefined) return;
    // A client's write that was still under way may have come in between.
    if (harness.peers.latestLog.last.index !== index) return;
    const value = expected.get(key) ?? null;
    if (valueRead !== value)
      throw new RuleBreach(
        `${key} = ${JSON.stringify(value)}, as its committed log has it`,
        `n1 answers ${describeOutcome(outcome)}`,
        valueRead === repeated.get(key) ? 'retries-once' : 'applied-in-order',
      );
  }
  mustHaveAcknowledged(harness, log);
}

async function leads(harness: Harness): Promise<boolean> {
  harness.peers.fate = allDelivered;
  const limitMs = electionsWaited * harness.settings.electionMs[1];
  return (await harness.time.within(comesAbout(harness.letLeadAndCommit('y', 'four')), limitMs)) ?? false;
}

/** The writes in the committed log; undefined unless each entry is known. */
function committedWrites({ commands, peers, judge }: Harness): readonly LoggedWrite[] | undefined {
  const entries = judge.log.upTo(peers.latestLog.last, commands.first.length);
  if (entries === undefined) return undefined;
  const byContent = Map.groupBy(commands.writes, ({ entry }) => contentOf(entry));
  const writes: LoggedWrite[] = [];
  for (const { entry, isOwn } of entries) {
    if (entry.configuration !== undefined || (entry.command ?? null) === null) continue;
    const [write, ...lookalikes] = byContent.get(contentOf(entry)) ?? [];
    if (write === undefined || lookalikes.length > 0) return undefined;
    writes.push({ ...write, isOwn });
  }
  return writes;
}

/** An entry without its numbers. Many nodes number their commands, so that equal writes make different entries. */
const contentOf = (entry: LogEntry): string =>
  JSON.stringify(entry, (_, value: unknown) => (typeof value === 'number' ? 0 : value));

/** A request that is sent again takes effect once. */
function withoutRepetitions(log: readonly LoggedWrite[]): readonly LoggedWrite[] {
  return log.filter(
    ({ request }, at) => request === undefined || log.findIndex((write) => write.request === request) === at,
  );
}

function registersAfter(log: readonly LoggedWrite[]): ReadonlyMap<string, string> {
  return new Map(log.map(({ key, value }) => [key, value]));
}

/** Throws `RuleBreach` if a write is gone that a client was told is done. */
function mustHaveAcknowledged(harness: Harness, log: readonly LoggedWrite[]): void {
  const acknowledged = harness.judge.promises.toClients.filter(({ outcome }) => outcome === 'ok');
  for (const value of new Set(acknowledged.map((answer) => answer.value))) {
    const entries = log.filter((write) => write.isOwn && write.value === value);
    // A request that is sent again needs no second entry.
    if (entries.some(({ request }) => request !== undefined)) continue;
    if (entries.length >= acknowledged.filter((answer) => answer.value === value).length) continue;
    const write = JSON.stringify(value.slice(0, 20));
    throw new RuleBreach(
      'every write that was answered 200 in the committed log',
      `the log of n1 lacks a write of ${write}, which it had acknowledged`,
      'committed-never-changes',
    );
  }
}
