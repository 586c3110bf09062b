/**
 * Says how old the state may be that a read returns. A bound is an index of the history: the read must show every
 * write that was acknowledged before it.
 */
import type { KeyOperation } from '@raft-lab/workloads';
import type { HistoryEvent } from '../../formats/history/history.ts';
import type { Operation } from '../../formats/history/operations.ts';
import { firstIndex } from '../../support/first-index.ts';
import { nodeOf } from '../describe-operation.ts';
import type { Facts } from '../facts/facts.ts';
import { progressKey } from '../progress/rule.ts';

/** By the id of a read, which is the index of its invocation. */
export type ReadBounds = ReadonlyMap<number, number>;

/**
 * Returns the bounds of the reads that no lag can explain. The lab sent them to a cluster at rest, through a node that
 * had just returned a newer write than all others (`run/final-reads/read-back.ts`). Only the last such read of a key at
 * a node counts, because a cache may have served an earlier one.
 */
export function settledReads({ history, operations }: Pick<Facts, 'history' | 'operations'>): ReadBounds {
  const readBacks = history.filter((event) => event.f === 'read-back');
  const cuts = history.filter((event) => event.f === 'cut-off');
  const restarts = history.filter((event) => event.f === 'life' || event.f === 'exit');
  const last = new Map<string, readonly [id: number, bound: number]>();
  for (const { node, index: end, value } of readBacks) {
    if (value.isBehind === true) continue;
    const start = firstIndex(history, ({ time }) => time >= value.since);
    const restart = restarts.find((event) => event.node === node && event.index >= start)?.index ?? end;
    const reads = operations.slice(firstIndex(operations, ({ invoke }) => invoke.index >= start));
    for (const { f, key, invoke, completion } of reads) {
      if (f !== 'read' || key === progressKey || completion?.type !== 'ok' || completion.node !== node)
        continue;
      if (completion.index < Math.min(end, restart) && !isInRound(cuts, invoke.index))
        last.set(`${node} ${key}`, [invoke.index, start]);
    }
  }
  return new Map(last.values());
}

/** The reads of an isolation round can lie between those of a read-back, and do not wait for a newer write. */
export function isInRound(cuts: readonly Extract<HistoryEvent, { f: 'cut-off' }>[], index: number): boolean {
  return (cuts.findLast((cut) => cut.index < index)?.value.cut.length ?? 0) > 0;
}

/** Returns the bounds that a store with local reads must keep. A read without one may return any earlier state. */
export function declaredBounds(facts: Facts, settled: ReadBounds): ReadBounds {
  if (facts.guarantees.localReads !== 'followers') return settled;
  const atLeaders = facts.operations
    .filter((read) => read.f === 'read' && read.outcome === 'ok' && wasLeader(facts, read))
    .map(({ invoke }) => [invoke.index, invoke.index] as const);
  return new Map([...settled, ...atLeaders]);
}

/** Whether `localReads: followers` has left any read of the run that must be current. */
export function hasLeaderReads(facts: Facts): boolean {
  return declaredBounds(facts, new Map()).size > 0;
}

/** A node leads a term only once, so two statuses around the read show that it led throughout. */
function wasLeader({ pollsByNode }: Facts, read: Operation): boolean {
  const polls = pollsByNode.get(nodeOf(read)) ?? [];
  const before = polls[firstIndex(polls, ({ answeredNs }) => answeredNs >= read.startNs) - 1];
  const after = polls[firstIndex(polls, ({ askedNs }) => askedNs > read.endNs)];
  return (
    before?.life !== undefined &&
    before.life === after?.life &&
    before.status.term === after.status.term &&
    [before, after].every(({ status }) => status.role === 'leader')
  );
}

/**
 * Lets each read take effect as early as its bound, or else at the start of the run. Of the unbounded reads that
 * return one value, the first to end implies the others, so only that one is kept.
 */
export function withBounds(operations: readonly KeyOperation[], bounds: ReadBounds): KeyOperation[] {
  const others: KeyOperation[] = [];
  const unbounded = new Map<string, Map<unknown, KeyOperation>>();
  for (const operation of operations) {
    const { id, input, output, outcome } = operation;
    const bound = bounds.get(id);
    if (input.f !== 'read') others.push(operation);
    else if (bound !== undefined) others.push({ ...operation, call: bound });
    else if (outcome === 'ok') {
      const byValue = unbounded.get(input.key) ?? new Map<unknown, KeyOperation>();
      unbounded.set(input.key, byValue);
      if (operation.return < (byValue.get(output?.value)?.return ?? Infinity))
        byValue.set(output?.value, { ...operation, call: 0 });
    }
  }
  return [...[...unbounded.values()].flatMap((byValue) => [...byValue.values()]), ...others];
}
