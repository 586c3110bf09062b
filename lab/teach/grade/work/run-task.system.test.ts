import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { CreateCluster } from '../../../cluster/cluster.ts';
import { LabError } from '../../../support/lab-error.ts';
import { defaultRubric, readRubric } from '../rubric/read-rubric.ts';
import { submission } from '../testdata/small-class.ts';
import { wideningFor } from './calibration.ts';
import { gradedNode } from './node-under-test.ts';
import { runTask } from './run-task.ts';

let out: string;
beforeAll(async () => (out = await mkdtemp(join(tmpdir(), 'raft-lab-run-plan-'))));
afterAll(() => rm(out, { recursive: true, force: true }));

test('a failure records the error that stopped the search for its reproducer', async () => {
  const { parts } = await readRubric(defaultRubric);
  const item = parts.flatMap(({ items }) => items).find(({ name }) => name === 'lonely-leader');
  if (item?.kind !== 'plan') throw new Error('expected a plan item in the default rubric');
  const node = await gradedNode('process', { kind: 'reference', mutant: 'early-ack' });
  const message = 'no port is free';
  const create: CreateCluster = (options) =>
    options.alone === undefined ? node.create(options) : Promise.reject(new LabError('port', message));
  const task = {
    ...({ kind: 'plan', cluster: 'process', submission: submission(), buildSeconds: 1 } as const),
    plan: { ...item.plan, seed: 1 },
    judgedBy: ['linearizable', 'quorum', 'messages'],
    run: 'run',
    replay: 'replay',
    replayedFrom: out,
    again: 'again',
  };
  const outcome = await runTask(
    { ...node, create },
    task,
    { source: out, copy: out, outputs: out },
    wideningFor([]),
    { signal: new AbortController().signal },
  );
  expect(outcome).toMatchObject({
    verdict: 'fail',
    reproducerError: expect.stringContaining(message),
  });
});
