/**
 * Tests that the simulator's events are complete: they account for every message, and track the state of
 * every node.
 */
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from '@jest/globals';
import type { RaftStatus } from '@raft-lab/node/core/status.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { ShadowLog } from '../reference/invariants/shadow-log.ts';
import { simulate } from '../sim-run.ts';
import type { LossReason, ProcessState, WorldEvent } from '../world/world-event.ts';

interface Seen {
  state: ProcessState;
  log: ShadowLog;
  status: RaftStatus | null;
  written: number;
  flushed: number;
}

class Listener {
  /** The arrival time of each message in flight, by id. */
  readonly inFlight = new Map<number, number>();
  readonly lost: Record<LossReason, number> = { network: 0, link: 0, receiver: 0 };
  readonly nodes = new Map<NodeId, Seen>();
  readonly leaders = new Set<string>();
  /** Events that contradict earlier events. */
  readonly contradictions: WorldEvent[] = [];
  nowNs = 0;
  arrived = 0;
  applied = 0;
  /** The largest number of one-way links that were cut at the same time. */
  cuts = 0;

  take(event: WorldEvent, atNs: number): void {
    this.nowNs = atNs;
    switch (event.kind) {
      case 'sent':
        this.#expect(!this.inFlight.has(event.id), event);
        this.inFlight.set(event.id, Infinity);
        return;
      case 'delivered':
      case 'inspected':
      case 'printed':
      case 'sent-line':
        return;
      case 'due':
        this.inFlight.set(event.id, event.atNs);
        return;
      case 'arrived':
        this.#expect(this.inFlight.get(event.id) === atNs, event);
        this.inFlight.delete(event.id);
        this.arrived += 1;
        return;
      case 'lost':
        this.#expect(this.inFlight.delete(event.id), event);
        this.lost[event.reason] += 1;
        return;
      case 'state':
        this.#node(event.node).state = event.state;
        return;
      case 'recovered':
        this.#node(event.node).log = new ShadowLog(event.recovered);
        this.#node(event.node).status = null;
        return;
      case 'status':
        this.#expect(!isDeepStrictEqual(event.status, this.#node(event.node).status), event);
        this.#node(event.node).status = event.status;
        if (event.status.role === 'leader') this.leaders.add(`${event.node} ${event.status.term}`);
        return;
      case 'timer':
        this.#expect(event.timeoutNs > 0 && event.timeoutNs <= event.timeoutNsMax, event);
        return;
      case 'wrote':
        this.#node(event.node).log.take(event.write);
        this.#node(event.node).written = event.write.sequence;
        return;
      case 'flushed':
        this.#node(event.node).flushed = event.sequence;
        return;
      case 'applied':
        this.applied += 1;
        return;
      case 'cut':
        this.cuts = Math.max(this.cuts, event.flows.length);
        return;
      // Tracing is off and the nodes are correct, so neither event may occur.
      case 'trace':
      case 'violation':
        this.#expect(false, event);
    }
  }

  /** Records a failed expectation instead of throwing, which would abort the simulation. */
  #expect(holds: boolean, event: WorldEvent): void {
    if (!holds) this.contradictions.push(event);
  }

  #node(id: NodeId): Seen {
    const existing = this.nodes.get(id);
    if (existing !== undefined) return existing;
    const log = new ShadowLog({ base: { index: 0, term: 0 }, entries: [] });
    const node: Seen = { state: 'down', log, status: null, written: 0, flushed: 0 };
    this.nodes.set(id, node);
    return node;
  }
}

test('every message arrives or is lost, and the logs rebuilt from events match the statuses', async () => {
  const listener = new Listener();
  // With this seed, the run drops messages, cuts links and kills nodes.
  const options = { seed: 7, nodes: 5, durationMs: 20_000, rate: 40 };
  const { counts, verdict } = await simulate(options, undefined, (cluster) =>
    cluster.onEvent((event, atNs) => listener.take(event, atNs)),
  );
  expect(verdict).toBe('pass');
  expect(listener.contradictions).toEqual([]);
  expect([...listener.inFlight.values()].filter((dueNs) => dueNs < listener.nowNs)).toEqual([]);
  expect(listener.arrived).toBeGreaterThan(1_000);
  expect(listener.applied).toBeGreaterThan(100);
  expect(listener.lost.network).toBe(counts.messagesLost);
  expect(listener.leaders.size).toBe(counts.elections);
  expect(listener.lost.link + listener.lost.receiver).toBeGreaterThan(0);
  expect(listener.cuts).toBeGreaterThan(0);
  expect(listener.nodes.size).toBeGreaterThanOrEqual(5);
  for (const { state, log, status, written, flushed } of listener.nodes.values()) {
    if (state !== 'up') continue;
    expect(log.lastIndex).toBe(status?.lastLogIndex);
    expect(flushed).toBeLessThanOrEqual(written);
  }
  // A node outside the cluster may have written nothing since its start.
  expect([...listener.nodes.values()].filter(({ flushed }) => flushed > 0).length).toBeGreaterThanOrEqual(3);
});
