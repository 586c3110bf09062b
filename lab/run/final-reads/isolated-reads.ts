import { progressKey } from '../../check/progress/rule.ts';
import { mustServe, needsDamaged } from '../../formats/history/configurations.ts';
import type { NodeId, ProgressDemand } from '../../formats/history/history.ts';
import type { LinkRule } from '../../network/links.ts';
import type { Clients } from '../clients.ts';
import type { RunContext } from '../run-context.ts';
import { retryUntilStall } from '../progress-checks/retry-until-stall.ts';

const cutName = 'final-cut';
/** Keeps immediate refusals from becoming a busy loop, and is short beside an election. */
const retryEveryMs = 50;
/** How many election timeouts a quorum with a damaged or uncertain voter gets. It is allowed not to serve. */
const damagedElections = 3;

/** Repeats an attempt until it returns true, the nodes have stalled, or the round's time is up. */
type Retry = (
  demand: Pick<ProgressDemand, 'requests' | 'key'>,
  attempt: () => Promise<boolean>,
) => Promise<boolean>;

/**
 * Reads the contended keys while the nodes in `cut` are isolated. Returns false if a required read failed.
 * @param beforeHeal is awaited after successful reads
 */
export async function readWithout(
  cut: readonly NodeId[],
  through: readonly NodeId[],
  context: RunContext,
  clients: Clients,
  beforeHeal?: () => Promise<void>,
): Promise<boolean> {
  const { cluster, guarantees, configurations, controller, plan, recorder, signal } = context;
  if (signal.aborted) return false;
  const rest = controller.started.filter((node) => !cut.includes(node));
  await cluster.links.impose(
    cutName,
    cut.flatMap((node) => isolating(node, rest)),
  );
  recorder.observe({ f: 'cut-off', value: { cut: [...cut] } });
  const isOptional =
    needsDamaged(configurations.possible, controller.damaged, cut) ||
    (!guarantees.runsAsNonMember && !mustServe(configurations.possible, through, guarantees));
  const isRead = await readAll(
    through,
    isOptional ? damagedElections * plan.electionMs[1] : Infinity,
    context,
    clients,
  );
  if (isRead && beforeHeal !== undefined) await beforeHeal();
  await cluster.links.lift(cutName);
  recorder.observe({ f: 'cut-off', value: { cut: [] } });
  return isRead || isOptional;
}

export function isolating(
  node: NodeId,
  rest: readonly NodeId[],
  kind: 'black-hole' | 'close' = 'black-hole',
): LinkRule[] {
  return rest.flatMap((other): LinkRule[] => [
    { flow: { from: node, to: other }, effect: { kind } },
    { flow: { from: other, to: node }, effect: { kind } },
  ]);
}

/**
 * Reads every key. A failed read is retried at the next of `nodes`, until it succeeds, the nodes have
 * stalled or `limitMs` has passed. Returns whether all reads succeeded.
 */
async function readAll(
  nodes: readonly NodeId[],
  limitMs: number,
  context: RunContext,
  clients: Clients,
): Promise<boolean> {
  const { guarantees, clock } = context;
  const untilNs = clock.nowNs() + limitMs * 1e6;
  // A store's new leader may append no no-op entry, and then serves reads only after a write.
  const requests: ProgressDemand['requests'] = guarantees.readsFromAnyMajority ? ['read'] : ['write', 'read'];
  const unread = new Set([...clients.keys, ...clients.lasting.lists]);
  const retry: Retry = (demand, attempt) =>
    retryUntilStall(context, { property: 'every-voter-counts', ...demand }, async () => {
      if (await attempt()) return true;
      await context.sleep(retryEveryMs);
      return clock.nowNs() >= untilNs;
    });
  // A local read needs no other node, so only a write shows that these can do without the isolated ones.
  if (guarantees.localReads !== 'none' && !(await acceptWrite(nodes, retry, context, clients))) return false;
  const waiting = [...unread];
  // During an election, a reader for each key would send more requests than the rest of an episode.
  const readers = context.pool === undefined ? waiting.length : nodes.length;
  await Promise.all(
    waiting.splice(0, readers).map(async (first, position) => {
      const perform = clients.visitor();
      let turn = position;
      const read = (key: string): Promise<boolean> =>
        retry({ requests, key }, async () => {
          const node = nodes[turn % nodes.length];
          if (node === undefined) return true;
          if ((await perform({ f: 'read', key }, node)).outcome.type === 'ok') return unread.delete(key);
          turn += 1;
          return false;
        });
      for (let key: string | undefined = first; key !== undefined; key = waiting.shift()) {
        await read(key);
        if (unread.has(key)) return;
      }
    }),
  );
  return unread.size === 0;
}

async function acceptWrite(
  nodes: readonly NodeId[],
  retry: Retry,
  { recorder }: RunContext,
  clients: Clients,
): Promise<boolean> {
  const perform = clients.visitor();
  const outcomes: string[] = [];
  await retry({ requests: ['write'] }, async () => {
    const node = nodes[outcomes.length % nodes.length];
    if (node === undefined) return true;
    const { outcome } = await perform(
      { f: 'write', key: progressKey, value: `final-${recorder.timeNs()}` },
      node,
    );
    outcomes.push(outcome.type);
    return outcome.type === 'ok';
  });
  return outcomes.at(-1) === 'ok';
}
