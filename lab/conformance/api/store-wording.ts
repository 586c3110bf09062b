/** The texts of the checks for a store with an adapter, where the usual ones assume the lab's HTTP API. */
import { declareLocalReads } from '../../check/harms/harm.ts';
import type { ApiCheck } from './check.ts';

const lostWrite =
  'A store must persist an entry before it acknowledges it, and apply it again before it serves reads. Also check that the adapter passes the data directory to the node.';
const comparison =
  'A store must compare when it applies the entry. Also check how the adapter recognises a failed comparison.';
const forwarding = 'A follower must not acknowledge a request before the leader has committed it.';
const staleRead = `If the store has an option for consistent reads, use it. ${declareLocalReads}`;
const status = 'Check which fields of the store’s status the adapter reads.';

const wording: Readonly<Partial<Record<string, Partial<Pick<ApiCheck, 'says' | 'hint'>>>>> = {
  starts: {
    says: 'A node starts, and serves its client port.',
    hint: 'Check the node’s output, and that the adapter passes the client address to its command.',
  },
  'status-is-an-object': { says: 'Every node reports its status at any time.', hint: status },
  'status-id': { says: 'A status has the name of its node.', hint: status },
  'status-leader': { hint: status },
  'status-log-places': { hint: status },
  'one-leader': {
    says: 'The nodes elect one leader.',
    hint: 'Check the nodes’ output, and the peer addresses and join flags that the adapter passes to them.',
  },
  'never-written-is-null': {
    says: 'A key that was never written has no value.',
    hint: 'Check how the adapter recognises a missing key.',
  },
  'reads-what-was-written': {
    says: 'Once a write is acknowledged, later reads return its value.',
    hint: staleRead,
  },
  'keys-are-apart': { hint: 'Check that the adapter sends the key with every request.' },
  'cas-swaps': { says: 'A compare-and-set that expects the current value succeeds.', hint: comparison },
  'cas-mismatch-answers': {
    says: 'A compare-and-set that expects another value changes nothing.',
    hint: comparison,
  },
  'cas-on-never-written': { hint: comparison },
  'follower-writes': { says: 'A write that a follower acknowledges has taken effect.', hint: forwarding },
  'follower-cas': { hint: forwarding },
  'refusal-names-the-leader': { hint: 'Check which leader the adapter passes to refuse.' },
  'follower-refusals-are-true': {
    hint: 'The adapter may treat a response as a refusal only if the write can never take effect.',
  },
  'follower-reads-are-current': {
    hint: staleRead,
  },
  'transfer-leads': { says: 'After a successful leadership transfer, the target is the leader.' },
  'restart-keeps-data': { hint: lostWrite },
  'kill-keeps-data': { hint: lostWrite },
};

export function wordedForStores(check: ApiCheck): ApiCheck {
  return { ...check, ...wording[check.name] };
}
