import { expect, test } from '@jest/globals';
import type { MessageLine } from '../formats/history/messages.ts';
import { certainViolation } from './certain-violation.ts';
import { RunBuilder } from './testdata/run-builder.ts';
import { judge } from './verdict.ts';

const voters = ['n1', 'n2', 'n3'];

/** Builds the first three seconds of a run. */
function started(): RunBuilder {
  const run = new RunBuilder({ nodes: voters, voters }).phase(0, 'start').phase(100, 'faults');
  for (const node of voters) run.life(1, node, 'up', 1);
  return run.status(200, 'n1', { features: ['rpc'] }).status(3_000, 'n1', {});
}

/** Returns a request of n1, which has no votes. */
function append(ms: number, newVoters?: string[]): MessageLine {
  const entries = newVoters ? [{ term: 1, configuration: { voters: newVoters, learners: [] } }] : [];
  const log = { prevLogIndex: 0, prevLogTerm: 0, entries, leaderCommit: 0 };
  return { time: ms * 1e6, from: 'n1', to: 'n2', id: ms, call: { type: 'AppendEntries', term: 1, ...log } };
}

const messages = [append(1_000), append(2_000)];

function failed(run: RunBuilder, lines: readonly MessageLine[] = []): string[] {
  const { properties } = judge({ ...run.build(), messages: lines });
  return properties.filter(({ outcome }) => outcome === 'failed').map(({ name }) => name);
}

test('a crash is certain at once, unless the lab is stopping the node', () => {
  const exit = { f: 'exit', node: 'n2', value: { code: 1, signal: null, output: '' } };
  expect(certainViolation(started().observe(3_001, exit).build())).toMatchObject({ property: 'alive' });
  expect(
    certainViolation(started().life(3_000, 'n2', 'down', 1).observe(3_001, exit).build()),
  ).toBeUndefined();
});

test('a malformed status is certain', () => {
  const bad = { f: 'bad-status', node: 'n2', value: { life: 1, problem: 'term', body: '' } };
  expect(certainViolation(started().observe(2_000, bad).build())).toMatchObject({ property: 'answers' });
});

test('messages prove nothing while a leader may use a configuration that it has not sent', () => {
  expect(certainViolation({ ...started().build(), messages })).toMatchObject({ property: 'messages' });
  const changing = started().change(500, 600, { from: voters, to: ['n1'], outcome: 'info' });
  expect(certainViolation({ ...changing.build(), messages })).toBeUndefined();
});

test('later messages do not hide the violation that has stopped a run', () => {
  const value = certainViolation({ ...started().build(), messages });
  const all = [...messages, append(3_100, ['n1'])];
  expect(failed(started(), all)).toEqual([]);
  expect(failed(started().observe(3_200, { f: 'violation', value }), all)).toEqual(['messages']);
});

test('a stopped run is not held to a bound for a whole run', () => {
  const run = started().observe(3_000, { f: 'usage', value: { peerBytesSent: { n1: 1e6 }, diskBytes: {} } });
  expect(failed(run, messages)).toEqual(['messages', 'budget']);
  run.observe(3_200, { f: 'violation', value: { property: 'messages', until: 2e9 } });
  expect(failed(run, messages)).toEqual(['messages']);
});
