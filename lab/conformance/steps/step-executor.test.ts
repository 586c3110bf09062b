/** Steps played in virtual time: a wrong node shows its mistake, and a right one none, whatever the steps are. */
import { expect, test } from '@jest/globals';
import type { Cluster } from '../../cluster/cluster.ts';
import { features } from '../../formats/history/features.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { loneSimulatedNode } from '../../sim/rules.ts';
import { bugReports } from '../../sim/testdata/bug-reports/bug-reports.ts';
import { generateSteps } from '../fuzz/generate-steps.ts';
import type { Mistake } from '../reproducer/reproducer.ts';
import { SmallTestRunner, type Play } from './runner.ts';
import type { Step } from './steps.ts';
import { supplyFor } from './lesson.ts';

const all = ['n2', 'n3', 'n4', 'n5'];
const write = (peers: 'all' | 'most' | 'one' | 'none', writes = 1): Step => ({ do: 'append', writes, peers });

const mistakes: readonly [mutant: string, mistake: Mistake, steps: readonly Step[]][] = [
  ['votes-for-any-log', 'votes-for-newer-logs', [write('most'), { do: 'ask', peer: 'n5' }]],
  [
    'votes-twice',
    'one-vote-a-term',
    [
      { do: 'ask', peer: 'n2' },
      { do: 'ask', peer: 'n3', term: 'same' },
    ],
  ],
  ['forgets-log', 'log-remembered', [write('all'), { do: 'restart' }]],
  ['elected-by-half', 'elected-by-quorum', [{ do: 'elect', by: ['n3'] }]],
  ['applies-last-only', 'answers', [write('all', 2)]],
  [
    'never-truncates',
    'log-matching',
    [
      { do: 'connect', to: ['n2'] },
      write('none'),
      { do: 'connect', to: all },
      { do: 'lead', peer: 'n3' },
      write('all'),
    ],
  ],
  [
    'stale-reads',
    'answers',
    [{ do: 'elect', by: ['n3', 'n5'] }, { do: 'connect', to: [] }, write('all'), { do: 'read', key: 'x' }],
  ],
  [
    'stale-reads',
    'answers',
    // Of four voters the others need all three.
    [
      { do: 'members', voters: ['n1', 'n2', 'n3', 'n5'], learners: ['n4'] },
      { do: 'elect', by: ['n3', 'n5'] },
      { do: 'connect', to: [] },
      write('most'),
      { do: 'read', key: 'x' },
    ],
  ],
  [
    'reads-at-followers',
    'answers',
    [write('all'), { do: 'connect', to: [] }, write('all'), { do: 'read', key: 'x' }],
  ],
  [
    'applies-twice',
    'answers',
    [
      { do: 'elect', by: all },
      { do: 'write', key: 'x' },
      { do: 'write', key: 'x' },
      { do: 'retry', back: 1 },
      { do: 'read', key: 'x' },
    ],
  ],
  [
    'early-ack',
    'answered-when-committed',
    [
      { do: 'elect', by: ['n2', 'n3'] },
      { do: 'connect', to: [] },
      { do: 'write', key: 'x' },
    ],
  ],
  [
    'leads-until-next-write',
    'runs-on',
    [
      { do: 'elect', by: all },
      { do: 'write', key: 'x' },
      { do: 'connect', to: [], hears: ['n2'] },
      { do: 'lead', peer: 'n2' },
      { do: 'write', key: 'y' },
    ],
  ],
  ['counts-pre-votes', 'elected-by-quorum', [{ do: 'elect', by: [], late: ['n4', 'n5'] }]],
  [
    'counts-old-votes',
    'elected-by-quorum',
    [
      { do: 'elect', by: ['n3'], late: ['n3'] },
      { do: 'elect', by: ['n2'] },
    ],
  ],
  [
    'compares-logs-by-length',
    'votes-for-newer-logs',
    [
      { do: 'connect', to: [] },
      write('none', 3),
      { do: 'connect', to: all },
      { do: 'lead', peer: 'n3' },
      write('most'),
      { do: 'ask', peer: 'n2' },
    ],
  ],
  [
    'installs-without-restoring',
    'answers',
    // The snapshot remembers requests, which must not be those of this test.
    [{ do: 'behind' }, { do: 'elect', by: ['n2', 'n3'] }, { do: 'write', key: 'x' }],
  ],
  ['installs-old-snapshots', 'runs-on', [{ do: 'behind' }, write('all', 2), { do: 'install' }]],
  [
    'elected-by-union',
    'elected-by-quorum',
    [
      { do: 'members', voters: ['n1', 'n2', 'n3'], half: true },
      { do: 'elect', by: ['n4', 'n5'] },
    ],
  ],
  [
    'commits-with-learners',
    'committed-on-quorum',
    [
      { do: 'members', voters: ['n1', 'n2', 'n3', 'n4'], learners: ['n5'] },
      { do: 'elect', by: ['n2', 'n3'] },
      { do: 'connect', to: ['n2', 'n5'] },
      { do: 'write', key: 'x' },
    ],
  ],
  [
    'removed-leader-stays',
    'removed-leader-leaves',
    [
      { do: 'elect', by: ['n2', 'n3'] },
      { do: 'members', voters: all },
    ],
  ],
  [
    'swaps-voters-at-once',
    'quorums-intersect',
    [
      { do: 'elect', by: ['n2', 'n3'] },
      { do: 'members', voters: ['n1', 'n2', 'n6'] },
    ],
  ],
  ['stays-joint', 'joint-ends', [{ do: 'members', voters: ['n1', 'n2', 'n3'], half: true }]],
  [
    'begins-with-first-configuration',
    'log-matching',
    [{ do: 'members', voters: ['n1', 'n2', 'n3', 'n4'] }, write('all', 9), { do: 'restart' }],
  ],
];

async function play(steps: readonly Step[], mutant?: string): Promise<Play> {
  const parts = mutant === undefined ? {} : (bugReports[mutant] ?? mutantNamed(mutant));
  const node = { seed: 1, mutant: mutant === undefined ? undefined : { ...parts, name: mutant } };
  await using runner = new SmallTestRunner({ open: loneSimulatedNode(node) }, supplyFor(steps));
  return await runner.play({ voters: 5, snapshotEntries: 8, steps });
}

test.each(mistakes)('%s shows that it breaks %s', async (mutant, mistake, steps) => {
  expect(await play(steps, mutant)).toMatchObject({ outcome: 'broken', mistake });
  expect(await play(steps)).toMatchObject({ outcome: 'kept' });
});

test('what was said ends with the wrong answer', async () => {
  const [, , steps] = mistakes.find(([mutant]) => mutant === 'stale-reads') ?? [];
  const { conversation } = await play(steps ?? [], 'stale-reads');
  const requests = conversation.filter(({ from }) => from === 'client').map(({ says }) => says);
  expect(requests).toEqual(['GET x']);
});

test.each(Array.from({ length: 12 }, (_, at) => at + 1))(
  'a right node passes the steps of seed %i',
  async (seed) => {
    expect(await play(generateSteps(seed, features))).toMatchObject({ outcome: 'kept' });
  },
);

const seedsMax = 100;

test('drawn steps find a leader that answers reads from memory', async () => {
  const open = loneSimulatedNode({ seed: 1, mutant: mutantNamed('stale-reads') });
  await using runner = new SmallTestRunner({ open }, { pairs: 40, requests: 40 });
  let found: Play | undefined;
  for (let seed = 1; seed <= seedsMax && found?.outcome !== 'broken'; seed += 1)
    found = await runner.play({ voters: 5, snapshotEntries: 8, steps: generateSteps(seed, features) });
  expect(found).toMatchObject({ outcome: 'broken', mistake: 'answers' });
});

test('a step for which the node has no feature is refused', async () => {
  const open = loneSimulatedNode({ seed: 1 });
  const steps: readonly Step[] = [
    { do: 'write', key: 'x' },
    { do: 'retry', back: 0 },
  ];
  await using runner = new SmallTestRunner(
    { open: async (settings) => withoutIdempotency(await open(settings)) },
    supplyFor(steps),
  );
  await expect(runner.play({ voters: 3, snapshotEntries: 8, steps })).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining('step 2 ("retry") needs the feature "idempotency"'),
  });
});

function withoutIdempotency(cluster: Cluster): Cluster {
  const endpoint = cluster.endpoint.bind(cluster);
  cluster.endpoint = (node, entrance) => ({
    async send(request) {
      const answer = await endpoint(node, entrance).send(request);
      return { ...answer, body: answer.body.replace('"idempotency",', '') };
    },
  });
  return cluster;
}
