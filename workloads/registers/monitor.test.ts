import { describe, expect, test } from '@jest/globals';
import { checkRegisters, type LiveViolation, type RegisterEvent, registersMonitor } from '../index.ts';

const write = (index: number, process: number, key: string, value: string, type: 'invoke' | 'ok' | 'info') =>
  ({ index, process, key, f: 'write', type, value }) satisfies RegisterEvent;
const read = (index: number, process: number, key: string, value?: string | null): RegisterEvent =>
  value === undefined
    ? { index, process, key, f: 'read', type: 'invoke', value: null }
    : { index, process, key, f: 'read', type: 'ok', value };

/** The read of x that completes at event 9 is stale. The operations on y are linearizable. */
const stale: readonly RegisterEvent[] = [
  write(0, 0, 'x', 'a', 'invoke'),
  write(1, 1, 'y', 'b', 'invoke'),
  write(2, 0, 'x', 'a', 'ok'),
  write(3, 1, 'y', 'b', 'info'),
  read(4, 2, 'y'),
  read(5, 0, 'x'),
  read(6, 2, 'y', 'b'),
  read(7, 0, 'x', 'a'),
  read(8, 0, 'x'),
  read(9, 0, 'x', null),
  read(10, 0, 'x'),
  read(11, 0, 'x', null),
];

function watch(events: readonly RegisterEvent[]): LiveViolation[] {
  const monitor = registersMonitor();
  return events.flatMap((event) => monitor.see(event) ?? []);
}

describe('the register monitor', () => {
  test('reports a violation once, at the first event that makes the history non-linearizable', () => {
    expect(watch(stale)).toEqual([{ key: 'x', event: 9, operation: 8 }]);
  });

  test('agrees with the offline check on the prefixes before and after that event', () => {
    expect(checkRegisters(stale.slice(0, 10)).verdict).toBe('illegal');
    expect(checkRegisters(stale.slice(0, 9)).verdict).toBe('linearizable');
    expect(checkRegisters(stale).verdict).toBe('illegal');
  });

  test('reports nothing for a linearizable history with a write of unknown outcome', () => {
    expect(watch(stale.slice(0, 8))).toEqual([]);
  });

  test('rejects a completion without an invocation, like the offline check', () => {
    expect(() => watch([read(0, 7, 'x', null)])).toThrow(/^line 0: process 7\b/);
  });
});
