/**
 * A run stops at its first linearizability violation, and checking the stored history gives the same verdict.
 */
import { spawn } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test as inTurn } from '@jest/globals';
import { checkRegisters, registersMonitor } from '@raft-lab/workloads';
import type { HistoryEvent } from '../formats/history/history.ts';
import { isClientEvent } from '../formats/history/operations.ts';

/** The tests run concurrently, each with its own output folder. */
const test = inTurn.concurrent;

const main = join(import.meta.dirname, '../cli/main.ts');
const singleNode = join(import.meta.dirname, '../cli/testdata/single-node.mjs');

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-stop-'));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

function raftLab(...args: string[]): Promise<{ readonly exitCode: number | null; readonly stdout: string }> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, ['--conditions=raft-lab:source', main, ...args], {
      cwd: directory,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    let stdout = '';
    child.stdout.on('data', (chunk) => (stdout += String(chunk)));
    child.on('close', (exitCode) => resolve({ exitCode, stdout }));
  });
}

/** Runs `raft-lab test` on a faulty node, which returns null for every read after its first fifty writes. */
const stale = (store: string, seconds: number, ...more: string[]) =>
  raftLab(
    ...['test', '--cmd', `${process.execPath} ${singleNode}`, '--env', 'SINGLE_NODE_BUG=reads-are-stale'],
    ...['--nodes', '1', '--nemesis', 'none', '--rate', '200', '--seed', '1'],
    ...['--time', String(seconds), '--out', store, '--no-shrink', ...more],
  );

async function history(store: string): Promise<HistoryEvent[]> {
  const text = await readFile(join(directory, store, 'latest', 'history.jsonl'), 'utf8');
  return text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as HistoryEvent);
}

/** Returns the index of the event that makes the history non-linearizable. */
function firstViolationIn(events: readonly HistoryEvent[]): number {
  const monitor = registersMonitor();
  return events.filter(isClientEvent).find((event) => monitor.see(event) !== undefined)?.index ?? NaN;
}

const namesLine = (stdout: string, line: number): boolean => new RegExp(`line\\s+${line}\\b`).test(stdout);

const phases = (events: readonly HistoryEvent[]) =>
  events.flatMap((event) => (event.process === 'observer' && event.f === 'phase' ? [event.value] : []));

describe('a run with a linearizability violation', () => {
  test('stops at the violating response, fails, and gets the same verdict from the store', async () => {
    // If the run did not stop, it would take ten minutes and the test would time out.
    const { exitCode, stdout } = await stale('stopped', 600);
    expect(exitCode).toBe(1);
    const events = await history('stopped');
    const line = firstViolationIn(events);
    expect(namesLine(stdout, line)).toBe(true);
    expect(phases(events)).toEqual(['start', 'faults', 'heal', 'stop']);
    const until = (end: number) => checkRegisters(events.slice(0, end).filter(isClientEvent)).verdict;
    expect([until(line), until(line + 1)]).toEqual(['linearizable', 'illegal']);

    const results = JSON.parse(
      await readFile(join(directory, 'stopped/latest/results.json'), 'utf8'),
    ) as Record<string, unknown>;
    expect(results).toMatchObject({ verdict: 'fail', exitCode: 1 });
    const again = await raftLab('check', 'stopped/latest', '--json');
    expect(again.exitCode).toBe(1);
    expect(JSON.parse(again.stdout)).toMatchObject({ verdict: 'fail', properties: results.properties });
  });

  test('continues to the end of its plan with --keep-going', async () => {
    const { exitCode } = await stale('kept', 2, '--keep-going');
    expect(exitCode).toBe(1);
    expect(phases(await history('kept'))).toEqual([
      'start',
      'faults',
      'heal',
      'recover',
      'final-reads',
      'stop',
    ]);
  });
});
