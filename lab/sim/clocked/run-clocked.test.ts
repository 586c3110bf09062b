import { expect, test } from '@jest/globals';
import { scenarioFrom } from '../../scenario/parse-scenario.ts';
import { referenceSimulator } from '../simulator/reference-simulator.ts';

const parse = (lines: string) => scenarioFrom({ clocks: 'separate' }, lines.split('; '));
const run = (lines: string, node: { mutant?: string; variant?: string } = {}) =>
  referenceSimulator({ kind: 'reference', ...node }).runClocked(parse(lines));

test.each([
  'let a = follower; stop a; write x; restart; wait a catches-up; read x at a',
  'write x = "a"; write x = "b"; write x = "a" at followers; read x at all; read y; read-back',
  'elect n2; wait n2 leads; try write x; wait n2 has-uncommitted; wait responses; snapshot n2; wait n2 has-snapshot',
  'sleep 2s; wait leader within 10ms; kill followers; wait no-leader',
])('"%s" reaches its state without harm', async (lines) => {
  const { harm, limit, miss } = await run(lines);
  expect(harm ?? limit ?? miss).toBeUndefined();
});

test.each([
  ['kill n1', 'wait n1 leads within 1s'],
  ['kill n1', 'kill n1'],
  ['kill n1', 'write x at n1'],
  ['kill n1 n2', 'write x'],
  ['elect n1', 'let a = 3 followers'],
  ['elect n1', 'run leader with n1 for 1 round-trip'],
])('after "%s", the line "%s" does not succeed, and is no harm', async (before, line) => {
  const { harm, miss } = await run(`${before}; ${line}`);
  expect([harm, miss]).toEqual([undefined, expect.stringContaining(line)]);
});

test('"restart leader" means the node that was killed as the leader, once', async () => {
  const { performed } = await run('elect n2; kill leader; elect n3; restart leader; restart leader');
  expect(performed.flatMap(({ nodes }) => nodes)).toEqual(['n2', 'n2', 'n3', 'n2', 'n3']);
});

test.each(['write x; try write x = "new"', 'try write x'])(
  'a read finds the loss after "%s"',
  async (writes) => {
    const { harm } = await run(`elect n1; ${writes}; kill n1; read x`, { mutant: 'early-ack' });
    expect(harm).toMatchObject({ kind: 'lost-write', witness: { key: 'x' } });
  },
);

test('a lease on a stopped clock is no harm', async () => {
  const lines =
    'elect n1; write x; elect n2 with n3; try write x at n2; run n2 with n3 until commits; read x at n1';
  const { harm, miss } = await run(lines, { variant: 'lease-reads' });
  expect(harm ?? miss).toBeUndefined();
});

test('a run repeats exactly, also beside another', async () => {
  const once = async () => {
    const { performed, work, logs } = await run('write x; power-cut leader; write x; restart; converge');
    return { performed, work, logs: logs() };
  };
  const alone = await once();
  expect(await Promise.all([once(), once()])).toEqual([alone, alone]);
});

test.each([
  'isolate n1 from n2',
  'let a = spare',
  'wait votes',
  'read x within 1s',
  'send 101 writes to n1',
  'sleep 100s',
  'run n1 for 100s',
  'run n1 for 2 round-trips',
])('"%s" is rejected with its line', (line) => {
  expect(() => parse(`kill n1; ${line}`)).toThrow(/(?:line |:)3\b/);
});
