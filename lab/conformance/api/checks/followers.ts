/** Nodes that do not lead forward calls, or refuse them truthfully. */
import { cas, read, write } from '../asks.ts';
import type { Check, Evidence } from '../check.ts';
import { answerOf, jsonObjectOf, type Exchange } from '../exchange.ts';
import { holds, problemTypeOf, refused, swapped, written } from '../expectations.ts';
import { Mismatch } from '../mismatch.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';

const readRounds = 10;

/**
 * Whether a node that does not lead forwarded the request, and was answered with 200. A refusal must be true.
 */
function forwards(nodes: ExaminedNodes, exchange: Exchange): boolean {
  if (answerOf(exchange)?.status === 200) return true;
  refused('not-leader', 'no-leader', 'maybe')(exchange);
  if (problemTypeOf(exchange) !== 'not-leader') return false;
  const name = jsonObjectOf(exchange)?.leader;
  if (name === null || nodes.names.some((node) => node === name)) return false;
  throw new Mismatch('"leader": a node’s name or null', `"leader": ${JSON.stringify(name)}`, [exchange]);
}

/** `maybe` promises nothing, so it is evidence of nothing. */
function definite(exchanges: readonly Exchange[]): Evidence {
  const responses = exchanges.filter((exchange) => problemTypeOf(exchange) !== 'maybe').length;
  return { counts: { responses }, ifNone: 'every response of a follower was "maybe"' };
}

const hint =
  'Forward to the leader and pass its answer on, or answer 503 {"type":"not-leader","leader":"n2"}. Never serve a read from a follower’s memory.';

export const followerChecks: readonly Check[] = [
  {
    name: 'follower-writes',
    says: 'A node that does not lead forwards a write, or refuses it with 503 not-leader and the leader’s name.',
    section: 'asking-a-node-that-does-not-lead',
    hint,
    run: async (nodes) => {
      const leader = await nodes.leader();
      const seen: Exchange[] = [];
      for (const node of nodes.names) {
        const key = nodes.freshKey();
        const exchange = await nodes.ask(node, write(key, 'one'));
        if (node !== leader) seen.push(exchange);
        if (!forwards(nodes, exchange)) continue;
        await nodes.expect(read(key), holds('one'), [exchange]);
      }
      return definite(seen);
    },
  },
  {
    name: 'follower-refusals-are-true',
    says: 'A refused write did not happen and never will.',
    section: 'outcomes',
    hint: 'Refuse with 503 only what was certainly not appended anywhere; once it was passed on or appended, and its fate is unknown, answer 504 maybe.',
    run: async (nodes) => {
      const counts = { refusals: 0, forwardedWrites: 0 };
      for (const node of await nodes.followers()) {
        const key = nodes.freshKey();
        const exchange = await nodes.ask(node, write(key, 'refused'));
        const type = problemTypeOf(exchange);
        // A follower that forwards has no refusals. Its response is compared with the register just the same.
        const isForwarded = answerOf(exchange)?.status === 200;
        if (!isForwarded && type !== 'not-leader' && type !== 'no-leader') continue;
        await nodes.expect(read(key), holds(isForwarded ? 'refused' : null), [exchange]);
        counts[isForwarded ? 'forwardedWrites' : 'refusals'] += 1;
      }
      return { counts, ifNone: 'no follower refused or forwarded a write' };
    },
  },
  {
    name: 'follower-reads-are-current',
    says: 'A read returns the latest acknowledged write, whichever node is asked.',
    section: 'reading',
    hint,
    run: async (nodes) => {
      const followers = await nodes.followers();
      const key = nodes.freshKey();
      const seen: Exchange[] = [];
      for (let round = 1; round <= readRounds; round += 1) {
        const value = `round-${round}`;
        const acknowledged = await nodes.expect(write(key, value), written);
        for (const node of followers) {
          const exchange = await nodes.ask(node, read(key));
          if (forwards(nodes, exchange)) holds(value)(exchange, [acknowledged]);
          seen.push(exchange);
        }
      }
      return definite(seen);
    },
  },
  {
    name: 'follower-cas',
    says: 'A compare-and-set at a node that does not lead is forwarded, or refused, like a write.',
    section: 'asking-a-node-that-does-not-lead',
    hint,
    run: async (nodes) => {
      const seen: Exchange[] = [];
      for (const node of await nodes.followers()) {
        const key = nodes.freshKey();
        const exchange = await nodes.ask(node, cas(key, null, 'one'));
        seen.push(exchange);
        if (forwards(nodes, exchange)) swapped(exchange);
        else if (problemTypeOf(exchange) !== 'maybe') {
          await nodes.expect(read(key), holds(null), [exchange]);
        }
      }
      return definite(seen);
    },
  },
  {
    name: 'refusal-names-the-leader',
    says: 'A refusal names the node that leads, or null.',
    section: 'asking-a-node-that-does-not-lead',
    hint: 'Name the node that you hear heartbeats from in this term, by its name in RAFT_PEERS, and null when there is none.',
    run: async (nodes) => {
      const leader = await nodes.leader();
      let refusals = 0;
      for (const node of nodes.othersThan(leader)) {
        const answer = await nodes.ask(node, write(nodes.freshKey(), 'one'));
        const name = jsonObjectOf(answer)?.leader;
        if (problemTypeOf(answer) !== 'not-leader') continue;
        refusals += 1;
        if (name === null || name === leader) continue;
        // Leadership may have moved in between; then the refusal was right when it was given.
        if ((await nodes.leader()) !== leader)
          return { counts: {}, ifNone: 'the leader changed during the check' };
        throw new Mismatch(`${leader}, which leads, or null`, `"leader": ${JSON.stringify(name)}`, [answer]);
      }
      return { counts: { refusals }, ifNone: 'no follower refused a write with not-leader' };
    },
  },
];
