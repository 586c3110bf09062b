import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { LabError } from '../../support/lab-error.ts';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { parseHistory, readHistory, readWholeHistory } from './read-history.ts';

const { history } = new RunBuilder()
  .phase(0, 'start')
  .allUp(1)
  .write('a', { process: 0, from: 2, to: 3 })
  .cas('a', 'b', false, { process: 0, from: 4, to: 5, value: 'c' })
  .read(null, { process: 1, from: 4, to: 5 })
  .status(6, 'n1', { role: 'leader' })
  .step(7, 30, 'kill-1', { kind: 'kill', target: 'leader' }, { nodes: ['n1'] })
  .build();
const lines = history.map((event) => JSON.stringify(event));
const whole = `${lines.join('\n')}\n`;

describe('reading a history', () => {
  test('returns every event', () => {
    expect(parseHistory(whole)).toEqual({ events: history });
  });

  test('an empty file is an empty history', () => {
    expect(parseHistory('')).toEqual({ events: [] });
  });

  test('accepts a complete last line without a newline', () => {
    expect(parseHistory(lines.join('\n'))).toEqual({ events: history });
  });

  test.each([1, 10, 40])('drops a last line that is torn after %i characters, with a note', (length) => {
    const stored = parseHistory(whole + '{"index":99,"time":1,"process":0,"type":"ok"}'.slice(0, length));
    expect(stored.events).toEqual(history);
    expect(stored.note).toMatch(new RegExp(`history\\.jsonl.*line ${lines.length + 1}\\b`));
  });

  test('rejects a torn line in the middle', () => {
    const torn = [...lines.slice(0, 3), '{"index":3,', ...lines.slice(4), ''].join('\n');
    expect(() => parseHistory(torn)).toThrow(/history\.jsonl, line 4\b.*JSON/);
  });

  test.each([
    ['an unknown process', 0, { process: 'clients' }, 'line 1, field process'],
    ['a negative time', 0, { time: -1 }, 'line 1, field time'],
    ['an unknown phase', 0, { value: 'lunch' }, 'line 1, field value'],
    ['a non-string value', 4, { value: 7 }, 'line 5, field value'],
    ['an unknown field', 4, { extra: 1 }, 'line 5, the object: Unrecognized key: "extra"'],
    ['an out-of-order index', 4, { index: 9 }, 'line 5, field index: expected 4'],
    ['an unknown operation', 4, { f: 'delete' }, 'line 5, field process'],
  ])('reports %s by line and field', (_, at, change, message) => {
    const changed = history.map((event, index) =>
      JSON.stringify(index === at ? { ...event, ...change } : event),
    );
    expect(() => parseHistory(`${changed.join('\n')}\n`)).toThrow(message);
  });

  test('accepts blank lines, and CRLF or CR line endings', () => {
    expect(parseHistory(`${lines.join('\r\n\r\n')}\r\n\r\n`)).toEqual({ events: history });
    expect(parseHistory(lines.join('\r'))).toEqual({ events: history });
  });

  test('reports a missing event by its line, counting blank lines', () => {
    const gap = [...lines.slice(0, 2), '', ...lines.slice(3), ''].join('\n');
    expect(() => parseHistory(gap)).toThrow('line 4, field index: expected 2');
  });

  test('reports a nested field by its path', () => {
    const at = history.findIndex((event) => event.f === 'status');
    const text = whole.replace('"role":"leader"', '"role":"king"');
    expect(() => parseHistory(text)).toThrow(`line ${at + 1}, field value.status.role`);
  });

  test('handles chunk boundaries anywhere in a line', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'raft-lab-history-'));
    try {
      const file = join(directory, 'history.jsonl');
      // The file spans three chunks and is full of two-byte characters.
      const long = Array.from({ length: 3_000 }, (_, index) => ({
        index,
        time: index,
        process: index,
        type: 'invoke',
        f: 'write',
        key: 'k',
        node: 'n1',
        value: 'ü'.repeat(6_000),
      }));
      await writeFile(file, `${long.map((event) => JSON.stringify(event)).join('\n')}\n`);
      expect((await readHistory(file)).events).toEqual(long);
    } finally {
      await rm(directory, { recursive: true });
    }
  });

  test('loads only what fits in memory, but checks all operations for linearizability', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'raft-lab-history-'));
    try {
      const file = join(directory, 'history.jsonl');
      const of = { process: 1, key: 'k', node: 'n1' };
      const steps = [
        { type: 'invoke', f: 'write', value: 'ü'.repeat(10_000_000) },
        { type: 'ok', f: 'write', value: 'ü'.repeat(10_000_000) },
        { type: 'invoke', f: 'read', value: null },
        { type: 'ok', f: 'read', value: null },
      ];
      const long = steps.map((step, index) => JSON.stringify({ index, time: index, ...of, ...step }));
      await writeFile(file, `${long.join('\n')}\n`);
      const { events, rest } = await readHistory(file, 1_000_000);
      expect(events.length).toBeLessThan(steps.length);
      expect(rest).toMatchObject({
        events: steps.length - events.length,
        violation: { key: 'k', event: 3 },
      });
      expect(await readHistory(file)).not.toHaveProperty('rest');
      await expect(readWholeHistory(file, 1_000_000)).rejects.toThrow('--max-old-space-size=');
      expect(await readWholeHistory(file)).toHaveLength(steps.length);
    } finally {
      await rm(directory, { recursive: true });
    }
  });

  test('finds a write-once key that a final read misses, although it is not loaded', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'raft-lab-history-'));
    try {
      const file = join(directory, 'history.jsonl');
      const writes = Array.from({ length: 1_000 }, (_, n) => ({
        f: 'write',
        key: `w${n}`,
        value: 'v'.repeat(9_000),
      }));
      const lines = [...writes, { f: 'read', key: 'w0', value: null }]
        .flatMap((operation) => ['invoke', 'ok'].map((type) => ({ type, ...operation })))
        .map((event, index) => JSON.stringify({ index, time: index, process: 1, node: 'n1', ...event }));
      await writeFile(file, `${lines.join('\n')}\n`);
      const { rest } = await readHistory(file, 1_000_000);
      expect(rest?.violation).toMatchObject({ key: 'w0', event: 2_001 });
    } finally {
      await rm(directory, { recursive: true });
    }
  });

  test('handles a missing file, a torn character, other encodings and a non-object line', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'raft-lab-history-'));
    try {
      const file = join(directory, 'history.jsonl');
      await expect(readHistory(file)).rejects.toMatchObject({ code: 'usage' });
      await writeFile(file, whole);
      expect((await readHistory(file)).events).toHaveLength(history.length);
      const torn = Buffer.concat([Buffer.from(whole), Buffer.from('{"key":"ü').subarray(0, -1)]);
      await writeFile(file, torn);
      expect(await readHistory(file)).toMatchObject({ events: history, note: expect.any(String) });
      await writeFile(file, whole.replaceAll('"a"', '"ä"'), 'latin1');
      await expect(readHistory(file)).rejects.toThrow(/history\.jsonl.*UTF-8/);
      await writeFile(file, whole, 'utf16le');
      await expect(readHistory(file)).rejects.toThrow(/history\.jsonl.*UTF-8/);
      for (const encoding of ['utf8', 'utf16le'] as const) {
        await writeFile(file, `\uFEFF${whole}`, encoding);
        expect((await readHistory(file)).events).toEqual(history);
      }
      await writeFile(file, 'null\n');
      await expect(readHistory(file)).rejects.toBeInstanceOf(LabError);
    } finally {
      await rm(directory, { recursive: true });
    }
  });
});
