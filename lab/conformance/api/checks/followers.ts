/** Checks that a follower either forwards a request to the leader, or rejects it without any effect. */
import { nothingToFix } from '../../../support/check-outcome.ts';
import { cas, read, write } from '../requests.ts';
import type { ApiCheck, ExaminedCounts } from '../check.ts';
import { responseOf, jsonObjectOf, type Exchange } from '../exchange.ts';
import { holds, isMaybe, problemTypeOf, refused, swapped, written } from '../expectations.ts';
import { Mismatch, SkipError } from '../mismatch.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';

/** A stale read must win a race against replication, so one attempt would often miss it. */
const readRounds = 10;

/**
 * Returns true if the response is 200, and false if it is an error that a follower is allowed to return.
 * Throws `Mismatch` for any other response.
 */
function forwards(nodes: ExaminedNodes, exchange: Exchange): boolean {
  if (responseOf(exchange)?.status === 200) return true;
  // A store's follower may fail in any way. An unsupported operation makes the check skip.
  if (!nodes.guarantees.forwardsOrRedirects && problemTypeOf(exchange) !== 'method-not-allowed') return false;
  refused('not-leader', 'no-leader', 'maybe')(exchange);
  if (problemTypeOf(exchange) !== 'not-leader') return false;
  const name = jsonObjectOf(exchange)?.leader;
  if (name === null || nodes.names.some((node) => node === name)) return false;
  throw new Mismatch('"leader": a node’s name or null', `"leader": ${JSON.stringify(name)}`, [exchange], {
    summary: `${exchange.node} rejected a request, and named ${JSON.stringify(name)} as the leader, which is no node`,
  });
}

/**
 * Counts the responses other than `maybe` (outcome unknown). A node is always allowed to respond with
 * `maybe`, so that response is no evidence that the node is correct.
 */
function countDefinite(exchanges: readonly Exchange[]): ExaminedCounts {
  const responses = exchanges.filter(isDefinite).length;
  return { counts: { responses }, skipReason: 'the followers only responded with "maybe"' };
}

function isDefinite(exchange: Exchange): boolean {
  return responseOf(exchange) !== undefined && !isMaybe(exchange);
}

const hint =
  'Forward the request to the leader and relay its response, or return 503 {"type":"not-leader","leader":"n2"}. Never serve a read from a follower’s local state alone.';

export const followerChecks: readonly ApiCheck[] = [
  {
    name: 'follower-writes',
    says: 'A follower forwards a write, or rejects it with 503 not-leader and the leader’s name.',
    section: 'asking-a-node-that-does-not-lead',
    hint,
    run: async (nodes) => {
      const leader = await nodes.leader();
      const exchanges: Exchange[] = [];
      for (const node of nodes.names) {
        const key = nodes.freshKey();
        const exchange = await nodes.send(node, write(key, 'one'));
        if (node !== leader) exchanges.push(exchange);
        if (!forwards(nodes, exchange)) continue;
        await nodes.expect(read(key), holds('one'), [exchange]);
      }
      return countDefinite(exchanges);
    },
  },
  {
    name: 'follower-refusals-are-true',
    says: 'A rejected write never takes effect.',
    section: 'outcomes',
    hint: 'Return 503 only if the write was certainly not appended to any log. If it was forwarded or appended and its outcome is unknown, return 504 with the error type "maybe".',
    run: async (nodes) => {
      const counts = { refusals: 0, forwardedWrites: 0 };
      for (const node of await nodes.followers()) {
        const key = nodes.freshKey();
        const exchange = await nodes.send(node, write(key, 'refused'));
        const type = problemTypeOf(exchange);
        // A forwarded write must have taken effect, and a rejected write must have had no effect.
        const isForwarded = responseOf(exchange)?.status === 200;
        if (!isForwarded && type !== 'not-leader' && type !== 'no-leader') continue;
        await nodes.expect(read(key), holds(isForwarded ? 'refused' : null), [exchange]);
        counts[isForwarded ? 'forwardedWrites' : 'refusals'] += 1;
      }
      return { counts, skipReason: 'no follower rejected or forwarded a write' };
    },
  },
  {
    name: 'follower-reads-are-current',
    says: 'A read at any node returns the latest acknowledged write.',
    section: 'reading',
    hint,
    run: async (nodes) => {
      if (nodes.guarantees.localReads !== 'none')
        throw new SkipError('unreported', 'the adapter declares local reads', nothingToFix);
      const followers = new Set(await nodes.followers());
      const key = nodes.freshKey();
      const exchanges: Exchange[] = [];
      for (let round = 1; round <= readRounds; round += 1) {
        const value = `round-${round}`;
        const acknowledged = await nodes.expect(write(key, value), written);
        for (const node of followers) {
          const exchange = await nodes.send(node, read(key));
          if (forwards(nodes, exchange)) holds(value)(exchange, [acknowledged]);
          if (responseOf(exchange) === undefined) followers.delete(node);
          exchanges.push(exchange);
        }
      }
      return countDefinite(exchanges);
    },
  },
  {
    name: 'follower-cas',
    says: 'A follower forwards or rejects a compare-and-set, as it does a write.',
    section: 'asking-a-node-that-does-not-lead',
    hint,
    run: async (nodes) => {
      const exchanges: Exchange[] = [];
      for (const node of await nodes.followers()) {
        const key = nodes.freshKey();
        const exchange = await nodes.send(node, cas(key, null, 'one'));
        exchanges.push(exchange);
        if (forwards(nodes, exchange)) swapped(exchange);
        else if (isDefinite(exchange)) {
          await nodes.expect(read(key), holds(null), [exchange]);
        }
      }
      return countDefinite(exchanges);
    },
  },
  {
    name: 'refusal-names-the-leader',
    says: 'A not-leader response names the current leader, or null.',
    section: 'asking-a-node-that-does-not-lead',
    hint: 'Use the RAFT_PEERS name of the node that sends heartbeats in the current term, or null if there is none.',
    run: async (nodes) => {
      if (await nodes.lacksRoles()) throw new SkipError('unreported', 'the adapter reports no role');
      const leader = await nodes.leader();
      let refusals = 0;
      for (const node of nodes.othersThan(leader)) {
        const send = () => nodes.send(node, write(nodes.freshKey(), 'one'));
        const namesAnother = (exchange: Exchange): boolean => {
          const name = jsonObjectOf(exchange)?.leader;
          return problemTypeOf(exchange) === 'not-leader' && name !== null && name !== leader;
        };
        const response = await send();
        if (problemTypeOf(response) === 'not-leader') refusals += 1;
        if (!nodes.guarantees.forwardsOrRedirects && namesAnother(response))
          throw new SkipError('unreported', 'the adapter’s refusals do not name the leader', nothingToFix);
        if (!namesAnother(response)) continue;
        // A follower names the previous leader until the new one has contacted it.
        if (await nodes.eventually(nodes.limits.effectMs, async () => !namesAnother(await send()))) continue;
        const name = jsonObjectOf(response)?.leader;
        // The follower named another leader. That may have been correct if the leader changed during the
        // check.
        if ((await nodes.leader()) !== leader)
          return { counts: {}, skipReason: 'the leader changed during the check' };
        throw new Mismatch(`the leader ${leader}, or null`, `"leader": ${JSON.stringify(name)}`, [response], {
          summary: `${response.node} rejected a write, and named ${JSON.stringify(name)} as the leader instead of ${leader}`,
        });
      }
      return { counts: { refusals }, skipReason: 'no follower rejected a write with not-leader' };
    },
  },
];
