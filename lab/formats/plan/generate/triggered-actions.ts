/** What a generated step can do at a protocol event. */
import type { Random } from '@raft-lab/workloads';
import type { Fault, FaultKind, Step } from '../plan.ts';

/** What the nodes and their network support. */
export interface Abilities {
  /** The features that the nodes list in their status. */
  readonly features: readonly string[];
  /** Whether the network may deliver a request twice. Default true. */
  readonly duplicates?: boolean | undefined;
}

interface Action {
  readonly kind: FaultKind;
  readonly needs?: (abilities: Abilities) => boolean;
  /** `timeouts` is the longest duration of the fault, in election timeouts. */
  generate(
    random: Random,
    abilities: Abilities,
  ): Pick<Step, 'fault' | 'until'> & { readonly timeouts: number };
}

const [node, peer] = ['event:node', 'event:peer'];
const has =
  (feature: string) =>
  ({ features }: Abilities): boolean =>
    features.includes(feature);
const anyEnd = (random: Random): string => random.pick([node, node, peer, 'leader']);

const restart = (kind: 'kill' | 'power-cut'): Action => ({
  kind,
  generate: (random) => ({
    fault: { kind, target: random.chance(0.1) ? 'all' : anyEnd(random) },
    timeouts: random.pick([0, 0, 0, 2]),
  }),
});

const cut = (
  ends: (random: Random) => Omit<Extract<Fault, { kind: 'partition' }>, 'kind' | 'cut'>,
): Action => ({
  kind: 'partition',
  generate: (random) => ({
    fault: { kind: 'partition', ...ends(random), cut: 'black-hole' },
    timeouts: random.pick([1, 2, 4]),
  }),
});

const onMessages = (how: 'lose' | 'hold' | 'repeat'): Action => ({
  kind: 'message',
  needs: ({ features, duplicates = true }) => features.includes('rpc') && (duplicates || how !== 'repeat'),
  generate: (random) => ({
    fault: {
      kind: 'message',
      of: random.pick(['RequestVote', 'AppendEntries', 'AppendEntries', 'InstallSnapshot'] as const),
      ...(how !== 'repeat' && random.chance(0.5) && { answer: true }),
      how,
      upTo: how === 'lose' ? 1_000 : random.pick([1, 3, 20]),
      target: 'all',
      others: random.pick([node, peer]),
    },
    ...(how !== 'lose' && { until: ['campaigns', 'is-elected', 'steps-down'] }),
    timeouts: random.pick([1, 3]),
  }),
});

export const actions: readonly Action[] = [
  restart('kill'),
  restart('power-cut'),
  cut((random) => ({ shape: 'isolate', target: anyEnd(random) })),
  cut(() => ({ shape: 'isolate', target: node, others: peer })),
  cut((random) => ({
    shape: 'one-way',
    target: anyEnd(random),
    direction: random.pick(['inbound', 'outbound'] as const),
  })),
  onMessages('lose'),
  onMessages('hold'),
  onMessages('repeat'),
  {
    kind: 'burst',
    generate: (random) => ({
      fault: {
        kind: 'burst',
        target: anyEnd(random),
        of: random.chance(0.8) ? 'write' : 'read',
        count: random.int(1, 4),
      },
      timeouts: 0,
    }),
  },
  {
    kind: 'snapshot',
    needs: has('snapshot'),
    generate: (random) => ({ fault: { kind: 'snapshot', target: anyEnd(random) }, timeouts: 0 }),
  },
  {
    kind: 'transfer',
    needs: has('transfer'),
    generate: () => ({ fault: { kind: 'transfer', target: 'followers:1' }, timeouts: 0 }),
  },
  {
    kind: 'membership',
    needs: has('membership'),
    generate(random, { features }) {
      const change = random.pick([
        'add',
        'remove',
        'demote',
        features.includes('joint') ? 'replace' : 'add',
      ] as const);
      const target = change === 'add' ? 'spare' : random.pick(['leader', 'followers:1']);
      return { fault: { kind: 'membership', change, target }, timeouts: random.pick([1, 4]) };
    },
  },
];
