import { expect, test } from '@jest/globals';
import { planOf } from '../manual-run.ts';
import { defaultSetup, inNs } from '../setup.ts';
import { GuestWatcher } from './guest-watcher.ts';

test('accepts the state of a starter that sends no fields', () => {
  const watcher = new GuestWatcher(planOf(defaultSetup));
  const state = {
    status: { id: 'n1', role: 'follower', term: 2, leader: null },
    vote: 'n2',
    log: { length: 3, last: [{ term: 2, command: null }] },
    registers: { x: '1' },
    electionAt: 500,
  };
  watcher.see({ kind: 'inspected', node: 'n1', state }, 0);
  const fields = {
    votedFor: 'n2',
    entries: [{ index: 3, term: 2 }],
    registers: new Map([['x', '1']]),
    timer: { endNs: inNs(500) },
  };
  expect(watcher.events).toMatchObject([{ event: { fields } }]);
});
