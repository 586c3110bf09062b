import { beforeAll, expect, test } from '@jest/globals';
import { type Topic, serviceTopics } from '../../../scenario/topics.ts';
import { usualTests } from '../../../sim/stages/select-tests.ts';
import { dueJob } from '../jobs/due-job.ts';
import { feedbackOf, lossesOf } from '../outputs/feedback.ts';
import { publish } from '../outputs/published-grade.ts';
import { renderSubmissionPage } from '../outputs/submission-page.ts';
import { reviewedGrade, type ReviewedGrade } from '../review/reviewed-grade.ts';
import { courseRubric, readRubric, serviceRubrics } from '../rubric/read-rubric.ts';
import { caseNamesOf, type Rubric } from '../rubric/rubric.ts';
import { passed, progressWith } from '../testdata/built-in-grade.ts';
import { student } from '../testdata/course-class.ts';
import { pass, progress } from '../testdata/small-class.ts';
import type { JobCheck, JobOutcome } from '../work/job-outcome.ts';
import { aimFor } from '../rubric-tests/aim.ts';
import { chosenRubric } from '../rubric/chosen-rubric.ts';
import { renderClassPage } from '../outputs/class-page.ts';
import { formatItem } from '../outputs/describe-grade.ts';
import { scenarioNames } from '../../../sim/counterexamples/tests.ts';

let plain: Rubric;
let withSkeleton: Rubric;
beforeAll(async () => {
  plain = await readRubric(courseRubric);
  const parts = plain.parts.map((part) => ({
    ...part,
    courseTests: Array.from({ length: 20 }, (_, at) => `Test${at}${part.name}`),
  }));
  withSkeleton = { ...plain, skeleton: 'digest', parts };
});

const names = usualTests().map(({ name }) => name);
const failed = (check: string): JobCheck => ({
  ...passed(check),
  outcome: 'fail',
  diagnosis: { rule: 'one-vote-a-term', severity: 'data', source: 'raft.go:7' },
});
const harm = (check: string, needs: Topic, severity: 'data' | 'progress' = 'data'): JobCheck => ({
  ...failed(check),
  diagnosis: { severity, events: ['n1 restarts.'] },
  counterexample: { harm: 'crash', needs, isRepeat: false },
});
const open = (check: string): JobCheck => ({ ...passed(check), outcome: 'not-tried' });

function gradeWith(
  rubric: Rubric,
  changes: readonly JobCheck[],
  aimed: JobCheck[] = [],
  neighbours: JobCheck[] = [],
) {
  const examined = (all: readonly string[], more: JobCheck[] = []): JobOutcome => ({
    verdict: 'examined',
    features: ['rpc', 'snapshot'],
    checks: all.map((name) => changes.find(({ check }) => check === name) ?? passed(name)).concat(more),
  });
  const done = progress({
    prepare: { ...pass, isSimulated: true },
    counterexamples: examined(
      rubric.parts.flatMap((part) => part.scenarios ?? []),
      neighbours,
    ),
    aimed: { verdict: 'examined', features: [], checks: aimed },
    rules: examined(caseNamesOf(rubric)),
    'skeleton-tests': examined(rubric.parts.flatMap(({ courseTests = [] }) => courseTests)),
  });
  expect(dueJob(rubric, { submission: student, progress: done })).toBeUndefined();
  const grade = reviewedGrade({ rubric, cluster: 'process', decisions: [] }, student, done);
  return { ...grade, scores: grade.parts.map(({ earned }) => earned) };
}

test('verify runs the tests of the built-in rubric', () => {
  expect(plain.parts.flatMap((part) => part.scenarios ?? [])).toEqual(names);
});

const listsUncharged = (grade: ReviewedGrade) =>
  renderClassPage([publish(grade)], { title: '', cluster: 'process', workers: [] }).includes(
    'id="uncharged"',
  );

test('a proven violation costs points only if the aimed search shows harm, and is listed otherwise', () => {
  const after = (check: JobCheck) =>
    gradeWith(plain, [failed('one-vote')], [{ ...check, section: 'one-vote-a-term' }]);
  const [harmful, harmless] = [
    after(harm('election/own-vote/7', 'election')),
    after(open('one-vote-a-term')),
  ];
  expect([harmful.scores, listsUncharged(harmful)]).toEqual([[20, 30, 20, 25], false]);
  expect([harmless.earned, listsUncharged(harmless)]).toEqual([100, true]);
});

test.each([null, 'terms-grow'])(
  'a failure that proves %s is not said to violate the rule of its test',
  (provesInstead) => {
    const filed = failed('one-vote');
    const check = { ...filed, diagnosis: { ...filed.diagnosis, consequence: 'Unproven.', provesInstead } };
    const grade = gradeWith(plain, [check], [{ ...open('aimed'), section: 'one-vote-a-term' }]);
    const page = renderClassPage([publish(grade)], { title: '', cluster: 'process', workers: [] });
    for (const text of [
      page,
      publish(grade)
        .parts.flatMap(({ items }) => items.map(formatItem))
        .join(),
    ]) {
      expect(text).toContain(provesInstead ?? 'one-vote');
      expect(text).not.toMatch(/one-vote-a-term|Unproven/);
    }
  },
);

test.each([
  ['service', [48, 40]],
  ['unknown', [48, 40]],
  ['raft', [60, 40]],
] as const)('in the key-value lab, a bug in the layer %s gives %j', async (layer, scores) => {
  const { rubric } = await chosenRubric({ part: '4a,4b' });
  const counterexample = { harm: 'crash', needs: 'kv', isRepeat: false, layer } as const;
  const grade = gradeWith(rubric, [{ ...harm('kv/restart-all', 'kv'), counterexample }]);
  expect([grade.scores, listsUncharged(grade)]).toEqual([scores, layer === 'raft']);
});

const ofService = (
  check: string,
  needs: Topic,
  more: Partial<JobCheck['counterexample']> = {},
): JobCheck => ({
  ...harm(check, needs),
  counterexample: { harm: 'crash', needs, isRepeat: false, layer: 'service', ...more },
});
const provisionalIn = ({ parts }: ReviewedGrade): string[] =>
  parts.filter(({ items }) => items[0]?.isProvisional).map(({ name }) => name);

test.each<Partial<JobCheck>>([{ passesOnLabRaft: true }, { whyNotOnLabRaft: 'it does not build' }])(
  "a service's failed test of the course awaits a review with %j",
  async (doubt) => {
    const { rubric } = await chosenRubric({ part: '4a,4b' });
    const parts = rubric.parts.map((part) => ({ ...part, courseTests: [`Test${part.name}`] }));
    const failure = { ...passed('Test4b'), outcome: 'fail', ...doubt } as const;
    const grade = gradeWith({ ...rubric, skeleton: 'digest', parts }, [failure]);
    expect([grade.scores, provisionalIn(grade)]).toEqual([[60, 0], ['4b']]);
  },
);

test('an undecided layer makes provisional the points that depend on it, and both pages say why', async () => {
  const { rubric } = await chosenRubric({ part: '4a,4b' });
  const undecided = { layer: 'unknown', whyUnknown: 'server.go:7: undefined: Peek' } as const;
  const grade = gradeWith(rubric, [ofService('kv-snapshots/episode-1/final', 'kv', undecided)]);
  expect([grade.scores, provisionalIn(grade)]).toEqual([[48, 40], ['4a']]);
  expect(grade.review).toMatchObject({ state: 'needed', doubts: [{ kind: 'layer-undecided' }] });
  const info = { title: '', cluster: 'process', workers: [] } as const;
  for (const page of [renderClassPage([publish(grade)], info), renderSubmissionPage(publish(grade), info)])
    expect(page).toContain(undecided.whyUnknown);
  const cappedAnyway = gradeWith(rubric, [
    ofService('kv/episode-1/final', 'kv', undecided),
    ofService('kv/episode-2/final', 'kv'),
  ]);
  expect([cappedAnyway.scores, cappedAnyway.review]).toEqual([[48, 40], undefined]);
  // A journal from before the reason was stored.
  expect(
    gradeWith(rubric, [ofService('kv/episode-1/final', 'kv', { layer: 'unknown' })]).review,
  ).toBeUndefined();
});

test.each<[string, Partial<JobCheck['counterexample']>]>([
  ['its Raft', { layer: 'raft' }],
  ['probably its Raft', { layer: 'probably-raft' }],
  ['either layer', { layer: 'unknown', whyUnknown: 'it panics' }],
])(
  'a service whose scenarios are harmed by %s passes none of them, and awaits a review',
  async (_, blame) => {
    const { rubric } = await chosenRubric({ part: '4a,4b' });
    const all = scenarioNames('kv', 0).map((name) => ofService(name, 'kv', blame));
    const grade = gradeWith(rubric, all);
    expect([grade.scores, provisionalIn(grade)]).toEqual([[0, 40], ['4a']]);
    const once = gradeWith(rubric, all.slice(0, 1));
    expect(provisionalIn(once)).toEqual(['4a']);
    expect(once.parts[0]?.items[0]?.calculation?.passed).toBe(all.length - 1);
  },
);

test.each([
  ['raft', []],
  ['probably-raft', ['4a']],
] as const)('a generated run that the layer %s harms leaves %j to a review', async (layer, parts) => {
  const { rubric } = await chosenRubric({ part: '4a,4b' });
  const grade = gradeWith(rubric, [ofService('kv/episode-1/final', 'kv', { layer })]);
  expect(provisionalIn(grade)).toEqual(parts);
});

test('harm that a service also does without snapshots costs once', async () => {
  const { rubric } = await chosenRubric({ part: '4a,4b' });
  const later = scenarioNames('kv-snapshots', 0);
  const [first = ''] = later;
  const earlier = { isOfEarlierPart: true } as const;
  const moved = gradeWith(rubric, [ofService(first, 'kv', earlier)]);
  expect([moved.scores, moved.review, listsUncharged(moved)]).toEqual([[48, 40], undefined, false]);
  const same = gradeWith(rubric, [
    ofService('kv/episode-1/final', 'kv'),
    ofService(first, 'kv-snapshots', earlier),
  ]);
  expect([same.scores, same.review, listsUncharged(same)]).toEqual([[48, 40], undefined, true]);
  const everywhere = gradeWith(
    rubric,
    later.map((name) => ofService(name, 'kv', earlier)),
  );
  expect([everywhere.scores, provisionalIn(everywhere)]).toEqual([[48, 0], ['4b']]);
  const alone = (await chosenRubric({ part: '4b', rubric: 'kvraft' })).rubric;
  expect(gradeWith(alone, [ofService(first, 'kv', earlier)]).earned).toBe(32);
});

test.each([...serviceRubrics.keys()])('verify runs the tests of the rubric %s', async (name) => {
  const { rubric } = await chosenRubric({ rubric: name });
  expect(rubric.parts.flatMap((part) => part.scenarios ?? [])).toEqual(
    usualTests({ of: serviceTopics }).map((each) => each.name),
  );
});

test('a rubric without episodes has no aimed search, and one without neighbours none in it', () => {
  const without = (kind: string) =>
    plain.parts.map((part) => ({
      ...part,
      scenarios: (part.scenarios ?? []).filter((name) => !name.includes(kind)),
    }));
  const proven = progress({ rules: { verdict: 'examined', features: [], checks: [failed('one-vote')] } });
  expect(aimFor(plain.parts, proven)).toMatchObject({ rules: ['one-vote-a-term'], hasNeighbours: true });
  expect(aimFor(without('/episode-'), proven).rules).toEqual([]);
  expect(aimFor(without('/neighbours-'), proven).hasNeighbours).toBeUndefined();
});

test('a neighbour caps the part that its harm needs', () => {
  const found = harm('snapshots/conflicting-log/without-5', 'persistence');
  expect(gradeWith(plain, [], [], [found]).scores).toEqual([25, 30, 16, 25]);
});

test('test cases are feedback, whether they fail or cannot run', () => {
  const grade = gradeWith(plain, caseNamesOf(plain).map(failed));
  expect(grade).toMatchObject({ earned: 100, review: undefined });
  expect(publish(grade).parts[0]?.items.flatMap(feedbackOf)).toMatchObject([
    { rule: 'one-vote-a-term', source: 'raft.go:7' },
  ]);
  expect(
    gradeWith(
      plain,
      caseNamesOf(plain).map((name) => ({ ...open(name), cause: 'unmapped' })),
    ),
  ).toMatchObject({
    earned: 100,
    review: undefined,
  });
});

test('a counterexample caps only the part that it needs, by the harm that was seen, and leads the page', () => {
  const grade = gradeWith(withSkeleton, [
    failed('Test03a'),
    harm('snapshots/restart-all', 'persistence'),
    harm('snapshots/episode-1', 'replication', 'progress'),
  ]);
  expect(grade.scores).toEqual([23.75, 27, 16, 25]);
  expect(lossesOf(publish(grade))[0]?.bugs[0]?.[0]).toEqual(['counterexample', 'n1 restarts.']);
});

test("the page quotes a failure's source line, and links to its view", () => {
  const check = harm('snapshots/restart-all', 'persistence');
  const diagnosis = { ...check.diagnosis, excerpt: ['> 7  a < b'] };
  const grade = gradeWith(plain, [{ ...check, diagnosis, view: 'scenarios/a b/failure.html' }]);
  const page = renderSubmissionPage(publish(grade), { title: '', cluster: 'process', workers: [] });
  expect(page).toContain('<mark>&gt; 7  a &lt; b</mark>');
  expect(page).toContain('href="./scenarios/a%20b/failure.html"');
});

test('without a skeleton, the handwritten scenarios that have a result are the functional tests', () => {
  const own = names.filter((name) => name.startsWith('election/') && !name.includes('episode'));
  const { parts } = gradeWith(plain, [
    ...own.slice(0, 3).map((name) => harm(name, 'election')),
    ...own.slice(-2).map(open),
  ]);
  expect(parts[0]?.items[0]?.calculation).toMatchObject({
    source: 'scenarios',
    tests: own.length - 2,
    passed: own.length - 5,
  });
});

test.each([
  ['have no result', open],
  ["all fail, although the course's tests pass", (name: string) => harm(name, 'snapshots')],
])('a part is marked if its scenarios %s', (_, change) => {
  const { parts } = gradeWith(
    withSkeleton,
    names.filter((name) => name.startsWith('snapshots/')).map(change),
  );
  expect(parts.filter(({ items }) => items[0]?.isProvisional).map(({ name }) => name)).toEqual(['3d']);
});

test('code that does not run in the simulator is marked, not failed', () => {
  const done = progressWith(plain, { runs: { prepare: { ...pass, whyRealTime: 'it opens a socket' } } });
  const { earned, parts } = reviewedGrade(
    { rubric: plain, cluster: 'process', decisions: [] },
    student,
    done,
  );
  expect([earned, parts.every(({ items }) => items[0]?.isProvisional)]).toEqual([100, true]);
});
