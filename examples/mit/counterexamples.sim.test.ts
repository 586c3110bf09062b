/** Looks for counterexamples in the sample solution, with one change at a time. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { fieldsAfter, lastWrite, writesUntil } from '../../lab/formats/recording/fields.ts';
import type { SourceLine } from '../../lab/formats/recording/recording.ts';
import { buildCourseWasm } from '../../lab/teach/raftgo/build-wasm.ts';
import { describeWithWasm } from '../../lab/teach/raftgo/testing/test-with-wasm.ts';
import { parseScenario } from '../../lab/scenario/parse-scenario.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { findCounterexamples } from '../../lab/sim/counterexamples/find-counterexamples.ts';
import { scenarioOf } from '../../lab/sim/counterexamples/tests.ts';
import { loadGoProgram, type GoProgram } from '../../lab/teach/sim/go/go-program.ts';
import { goSimulator } from '../../lab/teach/sim/simulator/go-simulator.ts';
import { testsNamed, usualTests } from '../../lab/sim/stages/select-tests.ts';
import { harmfulSamples } from './harmful-samples.ts';
import { writeSolution } from './write-solution.ts';
import { aimedSearch } from '../../lab/sim/counterexamples/aimed-search.ts';
import { chooseNeighbours } from '../../lab/sim/counterexamples/choose-neighbours.ts';
import { allScenarios } from '../../lab/sim/counterexamples/handwritten.ts';
import { markedLine, markHarm } from '../../lab/sim/counterexamples/mark-harm.ts';
import { buildRecording } from '../../lab/explain/marks/build-recording.ts';
import { raftTopics } from '../../lab/scenario/topics.ts';
import { sampled } from '../../lab/support/testing/sampled.ts';

describeWithWasm()('a solution', () => {
  let built: GoProgram;
  beforeAll(async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-samples-'));
    built = loadGoProgram(
      await buildCourseWasm(await writeSolution(folder.path, { patches: harmfulSamples })),
    );
  });
  const simulatorWith = (names: string) => goSimulator({ ...built, env: { SAMPLES: names } });
  async function outcomesOf(samples: string, tests = usualTests()) {
    const outcomes = [];
    for await (const [, result] of findCounterexamples(
      simulatorWith(samples),
      tests,
      new AbortController().signal,
    ))
      outcomes.push(result);
    return outcomes;
  }
  async function counterexampleOf(samples: string, name: string) {
    const [result] = await outcomesOf(samples, testsNamed([name]));
    if (result?.outcome !== 'failed' || 'run' in result.counterexample)
      throw new Error(JSON.stringify(result));
    return result.counterexample;
  }

  test('that is correct reaches the state of every scenario, and shows no harm', async () => {
    expect(
      (await outcomesOf('', usualTests({ hasRaces: false }))).filter(
        (result) => result?.outcome !== 'passed',
      ),
    ).toEqual([]);
  });

  test('with an unusual design shows no harm, and reaches most states', async () => {
    const design =
      'slow-get-state slow-handler polls-commits defends-leader one-entry-at-a-time backs-up-slowly resets-timer';
    const outcomes = await outcomesOf(
      design,
      usualTests().filter(({ kind }) => kind === 'handwritten'),
    );
    const { failed, passed = [] } = Object.groupBy(outcomes, (result) => result?.outcome ?? 'known');
    expect(failed).toBeUndefined();
    expect(passed.length).toBeGreaterThan(0.8 * outcomes.length);
  });

  test.each([
    ['heartbeat-clears-vote', 'election/second-vote', 'two-leaders'],
    ['leader-clears-vote', 'election/own-vote', 'two-leaders'],
    ['small-election', 'election/two-minorities', 'two-leaders'],
    ['counts-old-votes', 'election/late-vote', 'two-leaders'],
    ['half-elects', 'election/episode-29', 'two-leaders'],
    ['leads-unchecked', 'election/episode-1', 'two-leaders'],
    ['shares-log', 'replication/episode-1', 'different-commands'],
    ['restores-vote-late', 'persistence/episode-1', 'two-leaders'],
    ['redelivers-snapshot', 'snapshots/episode-1', 'crash'],
    ['skips-second-snapshot', 'snapshots/episode-2', 'crash'],
    ['returns-unlocked', 'snapshots/episode-42', 'crash'],
    ['never-repairs', 'replication/lagging-follower', 'no-progress'],
    ['compares-terms', 'replication/shorter-log', 'different-commands'],
    ['claims-current-term', 'replication/shorter-log', 'different-commands'],
    ['compares-lengths', 'replication/older-log', 'different-commands'],
    ['small-commit', 'replication/minority-commit', 'different-commands'],
    ['commits-old-terms', 'replication/figure-8', 'different-commands'],
    ['keeps-match-index', 'replication/old-match-index', 'different-commands'],
    ['counts-old-replies', 'replication/old-acknowledgement', 'crash'],
    ['matches-whole-log', 'replication/slow-acknowledgement', 'different-commands'],
    ['always-truncates', 'replication/late-append', 'different-commands'],
    ['always-truncates', 'replication/late-heartbeat', 'different-commands'],
    ['follows-old-leader', 'replication/stale-leader', 'different-commands'],
    ['ignores-prev-term', 'replication/conflicting-entry', 'different-commands'],
    ['unsaved-vote', 'persistence/granted-vote', 'two-leaders'],
    ['unsaved-vote saves-with-term', 'persistence/vote-in-known-term', 'two-leaders'],
    ['forgets-own-vote', 'persistence/own-vote', 'two-leaders'],
    ['forgets-term', 'persistence/current-term', 'different-commands'],
    ['unsaved-entries', 'persistence/follower-entry', 'different-commands'],
    ['unsaved-entries', 'persistence/overwritten-entry', 'different-commands'],
    ['unsaved-command', 'persistence/leader-entry', 'different-commands'],
    ['commits-at-start', 'persistence/uncommitted-entry', 'different-commands'],
    ['resends-snapshot', 'snapshots/one-entry-behind', 'no-progress'],
    ['erases-snapshot', 'snapshots/restart-all', 'crash'],
    ['unsaved-snapshot-term', 'snapshots/restarted-sender', 'different-commands'],
    ['snapshot-drops-suffix', 'snapshots/entries-after-snapshot', 'different-commands'],
    ['install-drops-suffix', 'snapshots/late-snapshot', 'different-commands'],
    ['rejects-below-snapshot', 'snapshots/follower-compacts-first', 'no-progress'],
    ['term-goes-back', 'election/late-refusal/decides-6-n1-links', 'two-leaders'],
    ['append-at-snapshot-end', 'snapshots/overwrite-after-snapshot/without-8', 'different-commands'],
    ['second-send', 'snapshots/stalled-install/place-8-n3-send-2', 'crash'],
    ['skips-below-snapshot', 'snapshots/append-below-snapshot', 'different-commands'],
  ])('with the bug %s shows harm in %s: %s', async (sample, name, kind) => {
    const scenarios = testsNamed([name]).map(scenarioOf);
    const runs = await Promise.all(scenarios.map((scenario) => simulatorWith(sample).runClocked(scenario)));
    expect(runs.map(({ harm }) => harm?.kind)).toEqual([kind]);
  });

  test('gets a shrunk scenario, whose text repeats the harm, and passes after the fix', async () => {
    const {
      scenario,
      harm,
      needs,
      events,
      recording,
      positions = [],
    } = await counterexampleOf('unsaved-entries', 'persistence/overwritten-entry');
    expect(needs).toBe('persistence');
    expect(scenario.actions.length).toBeLessThan(10);
    const restart = positions[events.findIndex((sentence) => sentence.includes('restarts'))] ?? NaN;
    expect(recording?.events[restart]?.input.kind).toBe('stop');
    const read = parseScenario(scenario.text);
    expect((await simulatorWith('unsaved-entries').runClocked(read)).harm).toEqual(harm);
    const fixed = await simulatorWith('').runClocked(read);
    expect([fixed.harm, fixed.miss]).toEqual([undefined, undefined]);
  });

  test('with a race gets the line of the stall, without which there is no harm', async () => {
    const { scenario, events } = await counterexampleOf('leads-unchecked', 'election/episode-1');
    expect(events.join()).toMatch(/election\.go:\d+/);
    const unstalled = parseScenario(scenario.text.replaceAll(/^try stall.*/gm, ''));
    expect((await simulatorWith('leads-unchecked').runClocked(unstalled)).harm).toBeUndefined();
  });

  test.each(
    sampled([
      ['install-clears-log', 'truncates-conflicts-only'],
      ['beats-when-busy counts-old-replies', 'committed-on-quorum'],
    ] as const),
  )('with the bug %s loses data in the search aimed at %s, once', async (sample, rule) => {
    const aim = { rules: [rule, rule], topics: raftTopics, earlier: [] };
    const outcomes = [];
    for await (const each of aimedSearch(simulatorWith(sample), aim, new AbortController().signal))
      outcomes.push(each);
    expect(outcomes).toMatchObject([
      { rule, outcome: 'failed', counterexample: { harm: { kind: 'different-commands' } } },
      { rule, outcome: 'skipped', isHarmShown: true },
    ]);
  });

  const neighboursOf = (samples: string, name: string, hasStalls = true) =>
    chooseNeighbours(
      simulatorWith(samples),
      allScenarios.filter((each) => each.name === name),
      { count: 12, hasStalls },
      new AbortController().signal,
    ).then((tests) => tests.map((each) => each.name.slice(name.length + 1)));

  test('gets the same neighbours each time, and a stall only at the places that it reaches', async () => {
    const name = 'snapshots/stalled-install';
    const [own, again] = [await neighboursOf('second-send', name), await neighboursOf('second-send', name)];
    const places = (moves: string[]) => moves.filter((move) => move.startsWith('place')).toSorted();
    expect(again).toEqual(own);
    expect(places(own)).toEqual(['place-8-n3-send-1', 'place-8-n3-send-2']);
    expect(places(await neighboursOf('', name))).toEqual(['place-8-n3-send-1']);
    expect((await neighboursOf('', 'snapshots/late-snapshot', false)).join()).not.toContain('stall');
  });

  test.each([
    ['term-goes-back', 'election/neighbours-12', 'election'],
    ['second-send', 'snapshots/neighbours-6', 'snapshots'],
  ])('with the bug %s fails %s, and needs the topic %s', async (sample, name, needs) => {
    const outcomes = await outcomesOf(sample, testsNamed([name]));
    expect(outcomes.filter((each) => each?.outcome === 'failed')).toMatchObject([
      { counterexample: { needs } },
    ]);
  });

  test('is charged in the first topic that its harm needs', async () => {
    expect(await counterexampleOf('compares-terms', 'snapshots/voter-without-entries')).toMatchObject({
      needs: 'replication',
    });
  });

  test.each([
    ['panics-in-start', 'replication/agreement', 'crash', 'Start'],
    ['applies-locked', 'snapshots/while-applying', 'no-progress', 'applier'],
  ])('with the bug %s gets its line', async (sample, name, kind, inFunction) => {
    const found = await counterexampleOf(sample, name);
    expect(found).toMatchObject({ harm: { kind }, location: { function: inFunction } });
    expect(found.recording?.mark?.at?.line).toBe(found.location?.line);
  });

  async function markedEvent(samples: string, name: string) {
    const { recording } = await counterexampleOf(samples, name);
    if (recording?.mark === undefined) throw new Error('there is no mark');
    const { mark, events, sources } = recording;
    return {
      ...events[mark.event],
      mark,
      writesOf: (node = '') => writesUntil(recording, node, mark),
      codeAt: (at: SourceLine | undefined) =>
        at && sources.find(({ file }) => file === at.file)?.text.split('\n')[at.line - 1],
    };
  }

  test('is marked at the vote that elects it without a majority, with the line of each field', async () => {
    const { node, input, lines, mark, writesOf, codeAt } = await markedEvent(
      'small-election',
      'election/two-minorities',
    );
    expect(input).toMatchObject({ kind: 'response', message: { voteGranted: true } });
    expect(fieldsAfter(writesOf(node))).toMatchObject({ role: 2, currentTerm: 1 });
    const at = lastWrite(writesOf(node), ['role'])?.at;
    expect(codeAt(at)).toMatch(/rf\.role.* = leader/);
    expect(lines).toContainEqual({ ...at, depth: 0 });
    expect(codeAt(mark.at)).toContain('rf.lead()');
  });

  async function lineOf(sample: string, scenario: Scenario) {
    const options = { recordsStacks: true, timeoutFactor: 0.12 };
    const { harm, trace } = await simulatorWith(sample).runClocked(scenario, options);
    const recording = buildRecording(built.sources, trace.events);
    return markedLine({ ...recording, mark: harm && markHarm(recording, harm, undefined, trace) });
  }

  test.each([
    ['term-goes-back', 'election/late-refusal/decides-6-n1-links', 'sendRequestVote'],
    ['leader-clears-vote', 'election/own-vote', 'lead'],
    ['unsaved-vote', 'persistence/granted-vote', 'RequestVote'],
    ['forgets-term', 'persistence/current-term', 'readPersist'],
    ['compares-terms', 'replication/shorter-log', 'RequestVote'],
    ['follows-old-leader', 'replication/stale-leader', 'AppendEntries'],
    ['always-truncates', 'replication/late-append', 'AppendEntries'],
    ['skips-below-snapshot', 'snapshots/append-below-snapshot', 'AppendEntries'],
    ['unsaved-command', 'persistence/leader-entry', 'Start'],
    ['install-drops-suffix', 'snapshots/late-snapshot', 'InstallSnapshot'],
    ['commits-old-terms', 'replication/figure-8', 'matched'],
    ['keeps-match-index', 'replication/old-match-index', 'lead'],
    ['erases-snapshot', 'snapshots/restart-all', 'persist'],
    ['second-send', 'snapshots/stalled-install/place-8-n3-send-2', 'InstallSnapshot'],
    ['rejects-below-snapshot', 'snapshots/follower-compacts-first', 'AppendEntries'],
  ])('with the bug %s is marked at the cause of its harm in %s, in %s', async (sample, name, inFunction) => {
    const lines = await Promise.all(testsNamed([name]).map((each) => lineOf(sample, scenarioOf(each))));
    expect(lines).toMatchObject([{ function: inFunction }]);
  });

  test('is marked in Start, if that returns wrong indexes', async () => {
    const writes = ['send 3 writes to n1', 'run n1 with n2 n3 until catches-up'];
    const lines = [
      'clocks separate',
      'nodes 3',
      'elect n1 with n2 n3',
      ...writes,
      'snapshot n1',
      ...writes,
      ...writes,
    ];
    expect(await lineOf('relative-start-index', parseScenario(lines.join('\n')))).toMatchObject({
      function: 'Start',
    });
  });

  test('is marked where it builds a request that shares its log', async () => {
    const { mark, codeAt } = await markedEvent('shares-log', 'replication/episode-1');
    expect(codeAt(mark.at)).toContain('shares-log');
  });

  test('is marked at a rejection that its leader ignores', async () => {
    const { input, mark } = await markedEvent('never-repairs', 'replication/lagging-follower');
    expect(mark.at).toBeDefined();
    expect(input).toMatchObject({ kind: 'response', message: { success: false } });
  });

  test('is not charged again when a generated test shows the same harm', async () => {
    const tests = testsNamed(['replication/search-1', 'persistence/episode-1', 'snapshots/search-1']);
    expect(await outcomesOf('panics-in-start', tests)).toMatchObject([
      { outcome: 'failed', counterexample: { needs: 'replication', harm: { kind: 'crash' } } },
      undefined,
      undefined,
    ]);
  });

  test('that never reaches a state gets no pass for it', async () => {
    expect(await outcomesOf('leader-keeps-log', testsNamed(['snapshots/late-snapshot']))).toMatchObject([
      { outcome: 'skipped' },
    ]);
  });
});
