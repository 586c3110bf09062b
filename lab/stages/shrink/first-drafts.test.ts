/** Runs scenarios in virtual time, and checks what their histories alone remove. */
import { expect, test } from '@jest/globals';
import type { Judgement } from '../../check/verdict.ts';
import { changedNode } from '../../sim/reference/changed-node.ts';
import { generateSimRun, simDefaults } from '../../sim/sim-plan.ts';
import { simulateReference } from '../../sim/sim-run.ts';
import { actionsOf, repaired, textOf, type Draft } from './draft.ts';
import { planOfFailedScenario } from './failed-scenario-plan.ts';
import { failureKind } from './failure-kind.ts';
import { firstDrafts, wholeDraft } from './first-drafts.ts';
import { withChosenNodes, withFewerNames } from './node-names.ts';
import { executedLines } from './executed-lines.ts';

const setup = generateSimRun({ ...simDefaults, seed: 1, rate: 30, isDefaultRun: true, blackBox: true });

/** @param scenarios each has its lines separated by semicolons */
async function run(bug: string | undefined, rate: number, ...scenarios: string[]): Promise<Judgement> {
  const plan = {
    ...planOfFailedScenario(`nodes 3\nrate ${rate}\nsleep 1s`, setup.plan, 1),
    scenarios: scenarios.map((lines, at) => ({ name: `s${at}`, text: lines.replaceAll('; ', '\n') })),
  };
  return (await simulateReference(changedNode({ mutant: bug }), { ...setup, plan })).judgement;
}

const mutant = 'reads-at-followers';
const joined = ({ lines }: Draft): string => lines.join('; ');
const round = 'let f = follower except leader; pause f; sleep 5ms; resume; try converge';
const staleRead =
  'let old = follower except leader; isolate old; try write k within 1s; try read k at old within 1s';

test('the whole draft has nothing after the violation, and no line without an effect', async () => {
  const idle = 'let a = follower; kill a; try let s = sender; try kill s; try pause a; try resume; restart';
  const failed = await run(mutant, 1, `${idle}; ${staleRead}; sleep 2s; heal; kill all`);
  expect(joined(wholeDraft(failed))).toBe(`let a = follower; kill a; restart; ${staleRead}`);
});

test('a fault with a duration becomes its three lines', async () => {
  const failed = await run(mutant, 1, `kill n1 as crash for 50ms; try converge; ${staleRead}`);
  expect(joined(wholeDraft(failed))).toBe(
    `kill n1 as crash; sleep 50ms; end crash; try converge; ${staleRead}`,
  );
});

test('a line that may succeed only because of the bug leaves a fixed node a pass', async () => {
  const failed = await run(mutant, 1, 'let a = follower; isolate a; write k; read k at a');
  const plan = planOfFailedScenario(textOf(wholeDraft(failed)), failed.facts.plan);
  expect((await simulateReference(changedNode({}), { ...setup, plan })).judgement.verdict).toBe('pass');
});

test('a guess leaves out the earlier rounds, keeps what lasts, and fails too', async () => {
  const failed = await run(mutant, 1, `latency 2ms; delay all by 5ms; ${round}; ${round}; ${staleRead}`);
  const guess = firstDrafts(failed).find((draft) => joined(draft).includes('isolate'));
  expect(guess && joined(guess)).toBe(`latency 2ms; delay all by 5ms; ${staleRead}`);
  expect(failureKind(await run(mutant, 1, guess?.lines.join('; ') ?? ''))).toBe(failureKind(failed));
});

test('a guess replaces the earlier lines by as many writes as they have made', async () => {
  const data = `send 20 writes to leader; wait responses; ${round}`;
  const bursts = async (lines: string) =>
    firstDrafts(await run(mutant, 1, `${lines}; ${staleRead}`))
      .map(actionsOf)
      .flatMap(([first]) => (first?.kind === 'send' && first.count > 20 ? first.count : []));
  expect(await bursts(round)).toEqual([]);
  expect(Math.min(...(await bursts(`${data}; ${data}`)))).toBeLessThan(50);
});

test('the scenarios of one cluster become one, and a guess has only the last', async () => {
  const failed = await run(mutant, 1, 'latency 2ms; let old = follower; kill old', round, staleRead);
  expect(joined(wholeDraft(failed))).toBe(
    `latency 2ms; let old = follower; kill old; try end; try latency none; try converge; ${round}; try converge; ${staleRead}`,
  );
  expect(firstDrafts(failed).map(joined)).toContain(staleRead);
});

test('lines repeat the operations with which the random clients showed the failure', async () => {
  const failed = await run(mutant, 20, 'let a = follower; isolate a; sleep 3s');
  const withWitness = firstDrafts(failed).find(({ lines }) => lines.some((line) => line.includes('witness')));
  expect(withWitness && actionsOf(withWitness)).toMatchObject([
    { kind: 'let' },
    { verb: 'isolate' },
    { kind: 'perform', f: 'write', key: 'witness' },
    { f: 'read', key: 'witness', at: 'all' },
    { kind: 'sleep' },
  ]);
});

test('a follower gets the name that it had before, or else avoids that name', async () => {
  const lines = ['a', 'b', 'c'].map(
    (name) => `let ${name} = follower except leader; kill ${name}; restart ${name}`,
  );
  const { facts } = await run(undefined, 1, `${lines.join('; ')}; converge`);
  const executed = executedLines(facts, Infinity);
  const pinned = withChosenNodes(executed);
  const killed = executed.flatMap(({ begun }) => begun.map(({ target }) => target));
  const names = pinned.flatMap((line) => /^kill (\w)/.exec(line)?.[1] ?? []);
  expect(names.map((name) => names.indexOf(name))).toEqual(killed.map((node) => killed.indexOf(node)));
  expect(actionsOf({ nodes: 3, lines: pinned }).filter(({ kind }) => kind === 'let')).toMatchObject([
    { except: 'leader' },
    { except: 'leader+a' },
  ]);
});

test.each([
  ['let a = leader; kill a; restart', 'kill leader; restart'],
  ['let a = leader; isolate a; read a at a', 'let a = leader; isolate a; read a at a'],
  ['let a = follower; let b = follower except leader a; kill b', 'let b = follower except leader; kill b'],
  ['let a = follower; let b = voters except a; kill b', 'let a = follower; let b = voters except a; kill b'],
  ['sleep 0.1 timeouts; sleep 0.2 timeouts; sleep 5ms; sleep 1s', 'sleep 0.3 timeouts; sleep 1s'],
])('"%s" is simplified to "%s"', (before, after) => {
  expect(joined(withFewerNames(repaired({ nodes: 3, lines: before.split('; ') })))).toBe(after);
});
