import { expect, test } from '@jest/globals';
import { expectGolden } from '../../support/testing/golden.ts';
import { stepSchema, type ReproducerStep } from '../steps/steps.ts';
import { renderSteps } from './render-reproducer.ts';

const steps: readonly ReproducerStep[] = [
  { do: 'behind' },
  { do: 'append', writes: 1, peers: 'none' },
  { do: 'ask', peer: 'n3' },
  { do: 'ask', peer: 'n4', term: 'same' },
  { do: 'ask', peer: 'n4', term: 'old' },
  { do: 'lead', peer: 'n3' },
  { do: 'lead', peer: 'n4', term: 'same' },
  { do: 'append', writes: 0, peers: 'most' },
  { do: 'repeat', back: 2, count: 1 },
  { do: 'repeat', back: 2, count: 0 },
  { do: 'echo' },
  { do: 'late' },
  { do: 'install' },
  { do: 'connect', to: [] },
  { do: 'append', writes: 3, peers: 'all' },
  { do: 'connect', to: [], hears: ['n2'] },
  { do: 'connect', to: ['n2'], beats: ['n3'], late: ['n2'] },
  { do: 'elect', by: [] },
  { do: 'elect', by: ['n2', 'n3'], against: ['n4'], late: ['n5'] },
  { do: 'members', voters: ['n1', 'n2', 'n3'], learners: ['n6'], peers: 'one' },
  { do: 'members', voters: ['n1', 'n2'], half: true },
  { do: 'write', key: 'x' },
  { do: 'write', key: 'y', client: 2, large: true, open: true },
  { do: 'retry', back: 0 },
  { do: 'retry', back: 1 },
  { do: 'read', key: 'x' },
  { do: 'swap', key: 'x' },
  { do: 'transfer', peer: 'n2', fails: true },
  { do: 'wait' },
  { do: 'stall' },
  { do: 'works' },
  { do: 'sleep' },
  { do: 'snapshot' },
  { do: 'restart' },
  { do: 'restart', power: true },
  { do: 'question', name: 'one-vote' },
];

test('describes every kind of step', () => {
  expect(new Set(steps.map((step) => step.do)).size).toBe(stepSchema.options.length);
  expectGolden(`${renderSteps({ steps })}\n`, new URL('testdata/steps.txt', import.meta.url));
});
