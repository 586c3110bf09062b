import { expect, test } from '@jest/globals';
import { eventually } from '../../support/testing/eventually.ts';
import type { RunContext } from '../run-context.ts';
import { untilPrinted } from './until-printed.ts';

test.each([
  [undefined, { from: 'n2', to: 'n1' }],
  ['term 7', { from: 'n1', to: 'n1' }],
  ['term 1', { from: 'n2', to: 'n2' }],
  ['^INFO 8e9e05c leads term 1$', { from: 'n2', to: 'n2' }],
])('a wait for the pattern %s names the nodes of its line', async (pattern, flow) => {
  const printListeners = new Set<(node: string, line: string) => void>();
  const log = (node: string) =>
    Promise.resolve(node === 'n2' ? '  1.000 s  \u001b[32mINFO\u001b[0m 8e9e05c leads term 1\r\n' : '');
  const context = {
    plan: { nodes: ['n1', 'n2', 'n3'] },
    cluster: { printListeners, log },
    signal: new AbortController().signal,
    sleep: () => new Promise(() => undefined),
  } as unknown as RunContext;
  const seen = untilPrinted(context, { nodes: ['n1', 'n2'], sinceNs: 0, withinMs: 1 }, pattern);
  await eventually(() => expect(printListeners.size).toBe(1));
  for (const print of printListeners) {
    print('n3', 'takes a snapshot in term 7');
    print('n1', 'INFO fd422 leads term 7');
    print('n1', 'takes a snapshot in term 8');
    print('n2', 'n2 rejects n1');
  }
  expect(await seen).toEqual(flow);
  expect(printListeners.size).toBe(0);
});
