import { describe, expect, test } from '@jest/globals';
import { InvariantViolation } from './assert.ts';
import { Durability } from './durability.ts';

const fresh = (): Durability => new Durability({ term: 1, votedFor: null, commit: 0 }, 1);

describe('the durable part of the log', () => {
  test('grows as writes complete in order', () => {
    const durability = fresh();
    const first = durability.begin(1, 3);
    const second = durability.begin(2, 5);
    expect([durability.index, durability.term, durability.idle]).toEqual([1, 1, false]);
    durability.persisted(first);
    expect([durability.index, durability.term, durability.idle]).toEqual([3, 1, false]);
    durability.persisted(second);
    expect([durability.index, durability.term, durability.idle]).toEqual([5, 2, true]);
  });

  test('a write in flight does not cover entries that replaced its own, even identical ones', () => {
    const durability = fresh();
    const held = durability.begin(1, 2);
    durability.truncated(2);
    const other = durability.begin(2, 2);
    durability.truncated(2);
    const again = durability.begin(3, 2);
    durability.persisted(held);
    expect(durability.index).toBe(1);
    durability.persisted(other);
    expect(durability.index).toBe(1);
    durability.persisted(again);
    expect(durability.index).toBe(2);
  });

  test('includes a snapshot once the write that refers to it completes', () => {
    const durability = fresh();
    const naming = durability.begin(1, 9, 7);
    expect(durability.snapshotIndex).toBe(0);
    durability.persisted(naming);
    durability.persisted(durability.begin(1, 10));
    expect(durability.snapshotIndex).toBe(7);
  });

  test('shrinks when the log is truncated', () => {
    const durability = new Durability({ term: 1, votedFor: null, commit: 0 }, 9);
    durability.truncated(4);
    expect(durability.index).toBe(3);
  });

  test('rejects the completion of a write that never started', () => {
    expect(() => fresh().persisted(1)).toThrow(InvariantViolation);
    expect(() => fresh().persisted(7)).toThrow(/\b7\b/);
  });
});
