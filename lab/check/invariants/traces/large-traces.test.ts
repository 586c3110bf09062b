import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { largeLogs } from '../../../formats/history/testdata/large-logs.ts';
import { readTrace } from '../../../formats/history/trace.ts';
import { checkTraces } from './check-traces.ts';

/** The size of each trace. A check with quadratic running time would take minutes at this size. */
const bytes = 6 * 2 ** 20;
const timeLimitMs = 20_000;
const voters = ['n1', 'n2', 'n3'];

test.each(['a trace that repeats its vote', 'a trace that repeats its configuration'] as const)(
  'a large trace is checked within the time limit: %s',
  async (shape) => {
    const traces = new Map(voters.map((node) => [node, readTrace(largeLogs[shape](bytes, node))]));
    expect(traces.get('n1')?.length).toBeGreaterThan(50_000);
    const violations = checkTraces(traces, { voters, outgoing: [] }, []);
    // Jest can enforce the time limit only if the test yields.
    await sleep(0);
    expect(violations).toEqual([]);
  },
  timeLimitMs,
);
