/** Runs single scenarios on the simulated reference node and its mutants. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { merge, type Variant } from '@raft-lab/node/variants/variant.ts';
import { variants, withNeeded } from '@raft-lab/node/variants/variants.ts';
import { scenarioOutcomes } from '../../check/facts/scenarios.ts';
import { valueToWrite } from '../../formats/history/operations.ts';
import { coreScenarios, furtherScenarios } from '../../formats/plan/generate/scenarios/catalogue.ts';
import { allAbilities } from '../../formats/plan/generate/scenarios/source.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { failedScenario } from '../../results/report/failed-scenario.ts';
import { buildStory } from '../../explain/story/build-story.ts';
import { changedNode, withVariants } from '../reference/changed-node.ts';
import type { ChangedNode } from '../reference/world.ts';
import { generateSimRun, simDefaults } from '../sim-plan.ts';
import { simulateReference } from '../sim-run.ts';
import { withBugs } from '../testdata/with-bugs.ts';

const setup = generateSimRun({ ...simDefaults, seed: 1, rate: 30, isDefaultRun: true });
const builtIn = [
  ...coreScenarios(5, { ...allAbilities, capture: false }, 300).flat(),
  ...furtherScenarios(5, allAbilities),
];
const textOf = (name: string) => builtIn.find((each) => each.name === name)?.text ?? '';

function play(text: string, mutant?: string | ChangedNode, usesRpc = true) {
  return simulateReference(typeof mutant === 'string' ? changedNode({ mutant }) : mutant, {
    ...setup,
    plan: scenarioPlan(text, 'a.scenario', setup.plan),
    usesRpc,
  });
}

test.each([
  ['elections/restarted-voter', 'forgets-vote'],
  ['elections/votes-of-several-terms', 'counts-old-votes'],
  ['elections/second-leadership', 'counts-old-acknowledgements'],
  ['elections/second-leadership', 'compares-logs-by-length'],
  ['elections/second-leadership', 'obeys-old-leaders'],
  ['elections/long-tail', 'commits-earlier-terms'],
  ['membership/change-before-commit', 'changes-too-early'],
  ['membership/split-while-joint', 'elected-by-union'],
  ['membership/unaware-voter', 'ignores-who-came-back'],
  ['membership/removed-successor', 'waits-for-removed'],
  ['membership/restart-among-removed', 'forgets-commit-index'],
  ['clients/late-heartbeat-responses', 'reads-by-earlier-round'],
  ['clients/slow-follower', 'shares-read-index'],
  ['reelected/disconnect', 'proposes-again'],
  ['diverged/leader-loss', 'refuses-shorter-logs'],
  ['missed-election/leader-loss', 'pre-votes-need-same-term'],
  ['missed-promotion/leader-loss', 'votes-as-voter-only'],
  ['took-snapshot/kill', 'forgets-snapshot'],
  ['even-voters/disconnect', 'commits-with-half'],
  ['installed-snapshot/write-and-kill', 'forgets-last-entry'],
])('%s fails %s, and reaches its state on the reference node', async (name, mutant) => {
  // The clients write some data first.
  expect((await play(`rate 60\nsleep 500ms\n${textOf(name)}`, mutant)).verdict).toBe('fail');
  expect((await play(textOf(name))).finding).toBeUndefined();
});

/** A Raft with none of the thesis's additions to the elections. */
const plain = ['no-pre-vote', 'no-leader-stickiness', 'no-check-quorum'];

/** The mutant `counts-old-votes` replaces the core, and with it the variants. */
const countsOldVotes: Variant = {
  hooks: (state) => ({
    step(input, next) {
      if (input.kind === 'message' && input.message.kind === 'vote' && input.message.term < state.term)
        next({ ...input, message: { ...input.message, term: state.term } });
      else next(input);
    },
  }),
};

test.each<[string, string[], Variant]>([
  ['elections/two-candidates', [], withBugs('votes-twice')],
  ['elections/two-candidates', plain, withBugs('votes-twice')],
  ['elections/figure-8', [...plain, 'no-no-op'], withBugs('commits-earlier-terms')],
  ['elections/vote-across-restart', plain, withBugs('forgets-vote')],
  ['elections/late-votes', plain, countsOldVotes],
])(
  'without captured messages, %s fails a node with the variants %j only if it has the bug',
  async (name, names, bug) => {
    const correct = withVariants(names);
    const faulty = {
      ...correct,
      ...merge([...withNeeded(names).flatMap((each) => variants[each] ?? []), bug]),
    };
    expect((await play(textOf(name), faulty, false)).verdict).toBe('fail');
    expect((await play(textOf(name), correct, false)).finding).toBeUndefined();
  },
);

test('voters that were cut off before they learned of a change need not serve without an old majority', async () => {
  const text = textOf('missed-promotion/leader-loss').replace(/(wait done.*\n)[^]*?(let away)/, '$1$2');
  expect(await play(text)).toMatchObject({
    verdict: 'undecided',
    finding: { message: expect.stringContaining('no write succeeded') },
  });
});

test.each([
  ['kill n1\nwait n1 leads within 1s', 'missed', /^line 2 /],
  ['stop-clients\nconverge\nsleep 1s\nwait n1 has-snapshot within 1s', 'missed', /^line 4 /],
  ['kill n1\nlet a = 5 followers', 'missed', /^line 2 /],
  ['kill n1\nwait n2 prints "never" within 1s', 'missed', /^line 2 /],
  ['kill n1 n2 n3\n\nwrite x', 'missed', /^line 3 /],
  ['pause n1\npause n1', 'missed', /^line 2 /],
  ['pause n1\nkill n1\nresume', 'missed', /^line 3 /],
  ['kill n1\nsend 1 write to n1', 'missed', /^line 2 /],
  ['isolate n1 n2\nheal n1', 'missed', /^line 2 /],
  ['isolate n1 from n1', 'missed', /^line 1 /],
  ['nodes 2\nisolate n1 n2', 'missed', /^line 2 /],
  ['nodes 1\nkill followers', 'missed', /^line 2 /],
  ['nodes 1\nread x at followers', 'missed', /^line 2 /],
  ['add n1', 'missed', /^line 1 /],
  ['isolate n2\nwipe n1', 'missed', /^line 2 /],
  ['isolate leader\nkill followers\nwait two-candidates within 1s', 'missed', /^line 3 /],
  ['isolate leader\nwait votes', 'unconfirmed', /^line 2 /],
  ['drop RequestVote', 'skipped', /^$/],
])('%j is %s without captured messages, and the run is inconclusive', async (text, outcome, line) => {
  const run = await play(text, undefined, false);
  const [scenario] = scenarioOutcomes(run);
  expect([run.verdict, scenario?.outcome, scenario?.at ?? '']).toEqual([
    'undecided',
    outcome,
    expect.stringMatching(line),
  ]);
});

test('a line that the lab cannot observe is told to begin with try, and then passes', async () => {
  const { finding } = await play('isolate leader\nwait votes', undefined, false);
  expect(finding?.message).toContain('"try"');
  expect((await play('isolate leader\ntry wait votes', undefined, false)).verdict).toBe('pass');
});

test.each([
  ['kill all; restart n3; restart n1; wait leader; restart n2', /^(-n\d ){3}\+n3 \+n1 \+n2$/],
  ['kill n1 n2; restart all', /^-n1 -n2 -n3( \+n\d){3}$/],
  ['kill all; restart n1; restart all', /^(-n\d ){3}\+n1 -n1( \+n\d){3}$/],
  ['kill leader; write y; restart leader', /^-(n\d) \+\1$/],
  ['elect n2; restart leader', /^-n2 \+n2$/],
  ['pause all; resume n1; restart n2; write y; resume n3', /^-n2 \+n2$/],
  ['elect n2; isolate leader; heal n2; converge', /^$/],
  ['stop n1; restart; converge; stop n2; restart', /^-n1 \+n1 -n2 \+n2$/],
  ['elect n2; heal', /^$/],
  ['let a = follower; fall-behind a; heal', /^$/],
  ['wait responses; stop-clients; stop-clients; start-clients', /^$/],
  ['wipe n1; restart', /^-n1 wiped \+n1$/],
  ['wipe n1; restart; converge', /^-n1 wiped \+n1$/],
  ['stop n1; wipe n1; restart n1', /^-n1 wiped \+n1$/],
  ['let a = follower; let a = follower; let b = follower; let b = follower', /^$/],
])('"%s" passes, and stops and starts only the nodes that it names', async (lines, expected) => {
  const { verdict, history } = await play(`nodes 3; write x; ${lines}; read x`.replaceAll('; ', '\n'));
  const changes = history.flatMap((event) => {
    if (event.f === 'damaged') return 'wiped';
    return event.f === 'life' ? `${event.value.state === 'up' ? '+' : '-'}${event.node}` : [];
  });
  expect([verdict, changes.slice(3).join(' ')]).toEqual(['pass', expect.stringMatching(expected)]);
});

test('the lines may use the nodes that earlier lines have added', async () => {
  expect((await play('nodes 1\nlet b = spare\nadd b\nadd n3\ntransfer b\nisolate n3\nwrite x')).verdict).toBe(
    'pass',
  );
});

test('a lagging node gets more than 1 MiB of entries, and no snapshot', async () => {
  const { finding, judgement } = await play(textOf('lagging/leader-loss'));
  const { operations, polls } = judgement.facts;
  const written = operations.flatMap((each) => (each.outcome === 'ok' ? (valueToWrite(each) ?? []) : []));
  expect(finding).toBeUndefined();
  expect(written.join('').length).toBeGreaterThan(2 ** 20);
  expect(new Set(polls.map(({ status }) => status.snapshotsInstalled))).toEqual(new Set([0]));
});

test('elect makes each chosen node the leader', async () => {
  const { finding, judgement } = await play('elect n2\nelect n5\nelect n2');
  const leaders = new Map(
    judgement.facts.polls.flatMap(({ node, status }) =>
      status.role === 'leader' ? [[status.term, node]] : [],
    ),
  );
  expect([finding, [...leaders.values()].join()]).toEqual([undefined, expect.stringContaining('n2,n5,n2')]);
});

test('a chosen value that was refused before it succeeded accuses no node', async () => {
  const text =
    'isolate n1\nsleep 3 timeouts\ntry write x = same at n1\nwait responses\nheal\nwrite x = same\nread x at all';
  expect((await play(text)).finding).toBeUndefined();
});

test('a failed default run names its scenario', async () => {
  const { judgement } = await simulateReference(changedNode({ mutant: 'stale-reads' }), setup);
  const { scenario } = failedScenario(judgement) ?? {};
  expect(scenario?.name).toBe('partitions/isolated-leader');
});

test('the explanation of a stall ends with the partition that was active', async () => {
  const { judgement } = await play(textOf('missed-election/leader-loss'), 'pre-votes-need-same-term');
  expect(buildStory(judgement)?.steps.at(-2)?.sentence.en).toContain('partitions');
});

test('a cluster that stalls again and again does not get the remaining scenarios, and cannot pass', async () => {
  const plan = {
    ...setup.plan,
    durationMs: 1,
    schedule: [],
    scenarios: ['a', 'b', 'c', 'd'].map((name) => ({ name, text: 'pause all\nwrite x' })),
    coverage: [{ name: 'operations-ok', atLeast: 1 }],
  };
  const run = await simulateReference(undefined, { ...setup, plan });
  expect([run.verdict, ...scenarioOutcomes(run).map(({ outcome }) => outcome)]).toEqual([
    'undecided',
    'missed',
    'missed',
    'missed',
    'unfinished',
  ]);
});

const examples = new URL('../../../examples/scenarios/', import.meta.url);

test.each(readdirSync(examples))('the example %s passes', async (file) => {
  expect((await play(readFileSync(new URL(file, examples), 'utf8'))).finding).toBeUndefined();
});
