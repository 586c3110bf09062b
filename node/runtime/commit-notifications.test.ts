import { describe, expect, test } from '@jest/globals';
import type { Message, Outgoing } from '../core/messages.ts';
import { CommitNotifications } from './commit-notifications.ts';

const append = (to: string, commit: number, entries = 0): Outgoing => ({
  to,
  message: {
    kind: 'append',
    term: 1,
    previous: { index: commit, term: 1 },
    entries: Array.from({ length: entries }, (_, at) => ({
      index: commit + at + 1,
      term: 1,
      payload: { kind: 'no-op' },
    })),
    commit,
  },
});
const heartbeat: Message = { kind: 'heartbeat', term: 1, round: 1, commit: 1, sent: { index: 1, term: 1 } };

describe('a commit notification', () => {
  test('is deferred until the next tick if no client needs it, and replaces an earlier one', () => {
    const notifications = new CommitNotifications();
    expect(notifications.pass([append('n2', 1), append('n3', 1)])).toEqual([]);
    expect(notifications.pass([append('n2', 2)])).toEqual([]);
    expect(notifications.takeAll()).toEqual([append('n2', 2), append('n3', 1)]);
    expect(notifications.takeAll()).toEqual([]);
  });

  test('is sent along with any other message to the same peer', () => {
    const notifications = new CommitNotifications();
    notifications.pass([append('n2', 1), append('n3', 1)]);
    const beat = { to: 'n2', message: heartbeat };
    expect(notifications.pass([beat, append('n3', 2)])).toEqual([beat, append('n2', 1)]);
    expect(notifications.takeAll()).toEqual([append('n3', 2)]);
  });

  test('is sent immediately until the peer’s forwarded commands are committed', () => {
    const notifications = new CommitNotifications();
    notifications.forwarded('n2', 5);
    expect(notifications.pass([append('n2', 4), append('n3', 4)])).toEqual([append('n2', 4)]);
    expect(notifications.pass([append('n2', 5)])).toEqual([append('n2', 5)]);
    expect(notifications.pass([append('n2', 6)])).toEqual([]);
  });

  test('is never deferred if it also carries entries', () => {
    const notifications = new CommitNotifications();
    expect(notifications.pass([append('n2', 1, 1)])).toEqual([append('n2', 1, 1)]);
  });
});
