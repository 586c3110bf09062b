/** Tests the sample services, with one bug or quirk at a time. */
import { beforeAll, expect, test } from '@jest/globals';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { featuresOf } from '../../../lab/sim/counterexamples/features.ts';
import { scenarioOf, type NamedTest, scenarioNames } from '../../../lab/sim/counterexamples/tests.ts';
import { writeService } from './write-service.ts';
import { type GoProgram, loadGoProgram } from '../../../lab/teach/sim/go/go-program.ts';
import { type ServiceCourse, serviceAt } from '../../../lab/teach/raftgo/service-folder.ts';
import { compileWasm } from '../../../lab/teach/raftgo/build-wasm.ts';
import { describeWithWasm } from '../../../lab/teach/raftgo/testing/test-with-wasm.ts';
import { findCounterexamples } from '../../../lab/sim/counterexamples/find-counterexamples.ts';
import { onLabRaft } from '../../../lab/teach/raftgo/lab-raft.ts';
import { serviceSimulator } from '../../../lab/teach/sim/simulator/service-simulator.ts';
import { parseScenario, scenarioFrom } from '../../../lab/scenario/parse-scenario.ts';
import { builtInText } from '../../../lab/scenario/catalogue.ts';
import { serviceTopics } from '../../../lab/scenario/topics.ts';
import { testsNamed } from '../../../lab/sim/stages/select-tests.ts';
import type { Layer } from '../../../lab/sim/counterexamples/layer.ts';
import { counterexampleOf } from '../../../lab/sim/counterexamples/scenario-trial.ts';
import { withBlame } from '../../../lab/sim/counterexamples/service-blame.ts';
import { chooseNeighbours } from '../../../lab/sim/counterexamples/choose-neighbours.ts';
import { allScenarios } from '../../../lab/sim/counterexamples/handwritten.ts';
import { markedLine } from '../../../lab/sim/counterexamples/mark-harm.ts';
import { fieldsAfter, writesUntil } from '../../../lab/formats/recording/fields.ts';
import { describeRun } from '../../../lab/sim/clocked/describe-run.ts';
import { sampled } from '../../../lab/support/testing/sampled.ts';

const wrong = 'not-linearizable';
const stuck = 'no-progress';

const labs = {
  kvraft: {
    quirks: 'holds-lease random-server registers-on-use',
    otherQuirks: 'responds-from-table reads-after-no-op sleeps-between-rounds snapshot-ahead',
    bugs: [
      ['matches-index', 'kv/overwritten-write', wrong],
      ['matches-sequence', 'kv/overwritten-write', wrong],
      ['renumbers-retries', 'kv/lost-response', wrong],
      ['appends-in-two-entries', 'kv/concurrent-clerks', wrong],
      ['remembers-one-request', 'kv/late-duplicate', wrong],
      ['get-rolls-back', 'kv/late-duplicate/without-10', wrong],
      ['repeats-empty-get', 'kv/lost-read', wrong],
      ['trusts-if-leading', 'kv/reelected-waiter', wrong],
      ['snapshot-in-goroutine', 'kv-snapshots/restart-while-saving', wrong],
      ['matches-index', 'kv/older-entry', wrong],
      ['expires-requests', 'kv/late-retry', wrong],
      ['gives-up', 'kv/longer-outage', wrong],
      ['repeats-puts', 'kv/repeated-put', wrong],
      ['reads-index-late', 'kv-snapshots/stalled-compaction/place-8-n1-unlock-2', wrong],
      ['reads-locally', 'kv/deposed-leader', wrong],
      ['forgets-retries', 'kv-snapshots/retry-after-restart', wrong],
      ['stays-with-leader', 'kv/isolated-leader', stuck],
      ['compares-wrong-term', 'kv/one-clerk', stuck],
      ['waits-without-timeout', 'kv/reused-index', stuck],
      ['always-compacts', 'kv/without-faults', 'too-large'],
      ['remembers-all', 'kv-snapshots/state-size', 'too-large'],
      ['locks-twice', 'kv-snapshots/leader-after-install', stuck],
    ],
  },
  kvraft1: {
    quirks: 'time-as-id slow-applier',
    otherQuirks: '',
    bugs: [
      ['counts-ids', 'kv/overwritten-write', wrong],
      ['creates-any-version', 'kv/wrong-version', wrong],
      ['retries-by-server', 'kv/retry-at-new-leader', wrong],
      ['never-maybe', 'kv/lost-response', wrong],
      ['sure-after-refusal', 'kv/inherited-write', wrong],
      ['confirms-duplicates', 'kv/lost-refusal', wrong],
      ['counts-to-three', 'kv/repeated-loss', wrong],
      ['retries-by-server shares-id', 'kv/retry-at-new-leader/bystander-5', wrong],
      ['ignores-installs', 'kv-snapshots/leader-after-install', wrong],
      ['stays-with-leader', 'kv/dead-leader', stuck],
      ['get-finds-no-key', 'kv/one-clerk', wrong],
      ['put-finds-no-key', 'kv/wrong-version', wrong],
      ['maybe-after-retry', 'kv/without-faults', 'needless-maybe'],
      ['compacts-once', 'kv-snapshots/state-size', 'too-large'],
      ['registers-late', 'kv/stalled-handler', stuck],
      ['forgets-refusals', 'kv-snapshots/leader-after-install/early-puts-14', wrong],
      ['snapshot-in-goroutine', 'kv-snapshots/restart-while-saving/early-puts-22', wrong],
      ['counts-ids', 'kv/older-entry-after-restart', wrong],
    ],
  },
};

const stalledInstall = 'kv-snapshots/stalled-install';
const inSnapshots = { layer: 'service', needs: 'kv-snapshots', isRepeat: false };
const unknown = (why: string) => ({ layer: 'unknown', whyUnknown: expect.stringContaining(why) });

/** The layer and the part of the last test's harm. The service `kvraft` uses an added field of `ApplyMsg`. */
const charges: Record<keyof typeof labs, [string, string, Record<string, unknown>][]> = {
  kvraft: [
    ['late-snapshot', stalledInstall, { layer: 'probably-raft' }],
    ['late-snapshot reads-length', stalledInstall, unknown('Raft.Length')],
    ['renumbers-retries reads-length', 'kv-snapshots/retry-after-restart', { layer: 'service', needs: 'kv' }],
    ['raft-sends-snapshot starts-empty locks-twice', 'kv-snapshots/leader-after-install', inSnapshots],
    [
      'starts-empty raft-sends-snapshot raft-forgets-log',
      'kv-snapshots/restart-all',
      { needs: 'kv', layer: 'probably-raft' },
    ],
    ['starts-empty', 'kv-snapshots/restart-all', unknown('after a restart')],
    ['forgets-retries', 'kv-snapshots/retry-after-restart', inSnapshots],
    [
      'forgets-retries matches-index',
      'kv/overwritten-write kv-snapshots/retry-after-restart',
      { ...inSnapshots, isOfEarlierPart: true },
    ],
  ],
  kvraft1: [
    [
      'forgets-refusals put-finds-no-key',
      'kv/wrong-version kv-snapshots/leader-after-install/early-puts-14',
      { ...inSnapshots, isOfEarlierPart: true },
    ],
    [
      'retries-by-server',
      'kv-snapshots/leader-after-install',
      { layer: 'service', needs: 'kv', isOfEarlierPart: true },
    ],
  ],
};

const lateEarlyPut = `clocks separate
nodes 3
clerks 2
elect n1 with all
run n1 with all for 2 round-trips
call c1 early-put x at n1, hold requests
call c1 again at n1
run n1 with all until commits
call c2 put x at n1
run n1 with all until commits
release
converge`;

const delayedGet = `clocks separate
nodes 3
clerks 1
elect n1 with all
call c1 get x at n1, hold requests
converge
`;

/** For each bug, a test that shows it, and the function and a part of the line at which its page opens. */
const marks = {
  kvraft: [
    ['matches-index', 'kv/overwritten-write', 'Perform', 'found.op == *op'],
    ['renumbers-retries', 'kv/lost-response', 'perform', 'renumbers-retries'],
    ['remembers-one-request', 'kv/late-duplicate', 'apply', 'remembers-one-request'],
    ['reads-locally', 'kv/deposed-leader', 'Perform', 'reads-locally'],
    ['forgets-retries', 'kv-snapshots/retry-after-restart', 'StartKVServer', 'forgets-retries'],
    ['stays-with-leader', 'kv/isolated-leader', 'perform', 'stays-with-leader'],
    ['compares-wrong-term', 'kv/one-clerk', 'Perform', 'found.op == *op'],
    ['waits-without-timeout', 'kv/reused-index', 'Perform', 'waits-without-timeout'],
    ['locks-twice', 'kv-snapshots/leader-after-install', 'apply', 'locks-twice'],
    ['dead-applier', 'kv/slow-commit', 'apply', 'waiter <- found'],
    ['get-rolls-back', 'kv/late-duplicate/without-10', 'apply', 'get-rolls-back'],
    ['repeats-empty-get', 'kv/lost-read', 'apply', 'repeats-empty-get'],
    ['snapshot-in-goroutine', 'kv-snapshots/restart-while-saving', 'apply', 'Encode('],
    ['always-compacts', 'kv/without-faults', 'apply', 'kv.bytesMax >= 0'],
    ['late-snapshot', stalledInstall, 'deliver', 'rf.applyCh <-'],
  ],
  kvraft1: [
    ['counts-ids', 'kv/overwritten-write', 'Submit', '<-applied'],
    ['creates-any-version', 'kv/wrong-version', 'DoOp', 'kv.values[request.Key] ='],
    ['never-maybe', 'kv/lost-response', 'Put', 'never-maybe'],
    ['ignores-installs', 'kv-snapshots/leader-after-install', 'apply', 'SnapshotValid'],
    ['stays-with-leader', 'kv/dead-leader', 'perform', 'stays-with-leader'],
    ['registers-late', 'kv/stalled-handler', 'Submit', 'select'],
    ['get-finds-no-key', 'kv/one-clerk', 'Get', 'return reply.Value'],
    ['maybe-after-retry', 'kv/without-faults', 'Put', 'maybe-after-retry'],
  ],
};

for (const lab of ['kvraft', 'kvraft1'] as const)
  describeWithWasm()(`the service ${lab}`, () => {
    const { quirks, otherQuirks, bugs } = labs[lab];
    let own: GoProgram;
    let control: GoProgram;

    beforeAll(async () => {
      await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-service-'));
      const course = await serviceAt(
        await writeService(folder.path, lab, lab === 'kvraft' ? '-with-field' : ''),
      );
      if (course === undefined) throw new Error('there is no service');
      own = await build(course);
      control = await build(await onLabRaft(course));
    });

    const simulatorWith = (SAMPLES: string) =>
      serviceSimulator({ ...own, env: { SAMPLES } }, () => Promise.resolve({ ...control, env: { SAMPLES } }));

    async function outcomesOf(samples: string, tests: NamedTest[]) {
      const outcomes = [];
      for await (const each of findCounterexamples(
        simulatorWith(samples),
        tests,
        new AbortController().signal,
      ))
        outcomes.push(each);
      return outcomes;
    }

    test('passes with quirks', async () => {
      const tests = testsNamed(serviceTopics.flatMap((topic) => scenarioNames(topic, 4)));
      expect(await outcomesOf(quirks, tests)).toMatchObject(
        tests.map((each) => [each, { outcome: 'passed' }]),
      );
    });

    test('passes the final check, in which each server leads and gets late requests', async () => {
      const names = ['kv/dead-leader', 'kv/leader-in-minority', 'kv-snapshots/restart-after-install'];
      for (const each of testsNamed(names.map((name) => `${name}/final`))) {
        const { harm, limit, performed, scenario } = await simulatorWith(otherQuirks).runClocked(
          scenarioOf(each),
        );
        const reached = (kind: string) =>
          new Set(
            performed.flatMap((line) => (line.action.kind === kind && line.hasSucceeded ? line.nodes : [])),
          ).size;
        expect([harm ?? limit, reached('converge-at'), reached('resend')]).toEqual([
          undefined,
          scenario.nodes,
          scenario.nodes,
        ]);
      }
    });

    test.each(bugs)('with the bug %s fails %s: %s', async (sample, name, kind) => {
      const runs = testsNamed([name]).map((each) => simulatorWith(sample).runClocked(scenarioOf(each)));
      expect(await Promise.all(runs)).toMatchObject([{ harm: { kind } }]);
    });

    test.each(sampled(marks[lab], (_, at) => at % 3 === 0))(
      'with the bug %s, the page of %s opens in %s',
      async (sample, name, owner, code) => {
        const simulator = simulatorWith(sample);
        const [run] = await Promise.all(
          testsNamed([name]).map((each) => simulator.runClocked(scenarioOf(each))),
        );
        const layer = sample === 'late-snapshot' ? 'probably-raft' : 'service';
        const found = run?.harm && (await counterexampleOf(simulator, { ...run, harm: run.harm }, layer));
        const recording = found && 'events' in found ? found.recording : undefined;
        const marked = markedLine(recording);
        expect(marked?.function).toBe(owner);
        expect(marked?.excerpt.find(({ line }) => line === marked.line)?.text).toContain(code);
        const clerks = recording?.mark && fieldsAfter(writesUntil(recording, 'clerks', recording.mark));
        expect(Object.values(clerks ?? {})[0]).toHaveProperty('leader');
      },
    );

    if (lab === 'kvraft') {
      test.each([
        ['dead-applier', 'kv/stalled-applier', stuck, 'kv', 'converge at'],
        ['get-rolls-back', 'kv-snapshots/many-writes', wrong, 'kv', 'resend to'],
        ['forgets-retries', 'kv-snapshots/restart-all', wrong, 'kv-snapshots', 'resend to'],
      ])('only the final check shows %s in %s', async (sample, name, kind, needs, line) => {
        const outcomes = await outcomesOf(sample, testsNamed([name, `${name}/final`]));
        const [plain, final] = outcomes.map(([, result]) => result);
        expect([plain, final]).toMatchObject([
          { outcome: 'passed' },
          { counterexample: { harm: { kind }, needs, layer: 'service' } },
        ]);
        const text =
          final?.outcome === 'failed' && 'scenario' in final.counterexample
            ? final.counterexample.scenario.text
            : '';
        expect(text).toContain(line);
        expect((await simulatorWith(sample).runClocked(parseScenario(text))).harm?.kind).toBe(kind);
      });

      test('gets a longer log if it counts the entries between its snapshots', async () => {
        const tests = testsNamed(['kv-snapshots/restart-all', 'kv-snapshots/retry-after-restart']);
        const resultsOf = async (samples: string) =>
          (await outcomesOf(samples, tests)).map(([, each]) => each);
        expect(await resultsOf('compacts-by-count')).toMatchObject([
          { outcome: 'passed' },
          { outcome: 'passed' },
        ]);
        expect((await resultsOf('compacts-by-count forgets-retries')).at(-1)).toMatchObject({
          counterexample: { ...inSnapshots, scenario: { text: expect.stringContaining('fill 28 entries') } },
        });
      });

      test('opens in the service if only the shrunk scenario shows that it is at fault', async () => {
        const simulator = simulatorWith('matches-index');
        const run = await simulator.runClocked(parseScenario(builtInText('kv/overwritten-write')));
        if (run.harm === undefined) throw new Error('the scenario showed no harm');
        const harmful = { ...run, harm: run.harm };
        const explain = (layer?: Layer) => counterexampleOf(simulator, harmful, layer);
        const shrunk = await explain('probably-raft');
        const test = { topic: 'kv', scenario: run.scenario } as const;
        const blamed = await withBlame(simulator, { ...shrunk, layer: 'probably-raft', explain }, test, []);
        const files = [shrunk, blamed].map((each) => 'events' in each && markedLine(each.recording)?.file);
        expect([blamed.layer, ...files]).toEqual(['service', 'raft/raft.go', 'kvraft/server.go']);
      });

      test('has a story that says how long a sleep is', async () => {
        const run = await simulatorWith('').runClocked(
          scenarioFrom({ clocks: 'separate', clerks: 1 }, ['sleep 2s']),
        );
        expect(describeRun(run).at(-1)).toContain('2 s');
      });

      test('skips a server that does not lead', async () => {
        const lines = ['elect n1 with all', 'call c1 append x at n1', 'converge at n2'];
        const run = await simulatorWith('').runClocked(
          scenarioFrom({ clocks: 'separate', clerks: 1 }, lines),
        );
        expect([run.harm, run.miss]).toEqual([undefined, expect.stringContaining('converge at n2')]);
      });
    }

    if (lab === 'kvraft1') {
      test('passes although a late attempt of a refused early Put takes effect', async () => {
        const run = await simulatorWith('').runClocked(parseScenario(lateEarlyPut));
        expect([run.harm, run.calls[0]?.result?.err, run.calls.at(-1)?.result?.version]).toEqual([
          undefined,
          'ErrNoKey',
          2,
        ]);
      });

      test('passes with early Puts in each scenario with snapshots', async () => {
        const openings = allScenarios.filter(({ topic }) => topic === 'kv-snapshots');
        const options = { count: 65, hasStalls: true };
        const chosen = await chooseNeighbours(
          simulatorWith(quirks),
          openings,
          options,
          new AbortController().signal,
        );
        const early = chosen.filter(({ name }) => name.includes('early-puts'));
        expect(await outcomesOf(quirks, early)).toMatchObject(
          openings.map(() => [{}, { outcome: 'passed' }]),
        );
      });
    }

    test('has a story that names a delayed request when it arrives', async () => {
      const run = await simulatorWith('').runClocked(parseScenario(delayedGet));
      expect(describeRun(run).at(-1)).toMatch(/Get\(x\).*n1.*heals/);
    });

    test('is distinguished from its Raft, and a bug of one hides none of the other', async () => {
      const tests = testsNamed(['kv/restart-all', 'kv/overwritten-write']);
      const layersOf = async (samples: string) =>
        (await outcomesOf(samples, tests)).map(
          ([, ended]) =>
            ended?.outcome === 'failed' && !ended.counterexample.isRepeat && ended.counterexample.layer,
        );
      expect(await layersOf('raft-panics')).toEqual(['raft', false]);
      expect(await layersOf('raft-forgets-log')).toEqual(['probably-raft', false]);
      expect(await layersOf('raft-forgets-log matches-index counts-ids')).toContain('service');
    });

    test.each(sampled(charges[lab], (_, at) => at % 2 === 0))(
      'with %s, %s is charged as %j',
      async (samples, names, expected) => {
        const outcomes = await outcomesOf(samples, testsNamed(names.split(' ')));
        expect(outcomes.at(-1)?.[1]).toMatchObject({ counterexample: expected });
      },
    );

    test('has snapshots only if it takes them', async () => {
      expect(await featuresOf(simulatorWith(''))).toEqual(['snapshot']);
      expect(await featuresOf(simulatorWith('never-compacts'))).toEqual([]);
    });
  });

async function build(course: ServiceCourse) {
  const built = await compileWasm(course, {});
  if (typeof built === 'string') throw new Error(built);
  return loadGoProgram(built);
}
