/**
 * A node that never flushes must lose the points of the rubric items with power cuts. If the machine cannot
 * inject power cuts, those items must be skipped. In CI, `ordinary-user.system.test.ts` tests both without root.
 */
import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { writeClass } from '../../teach/grade/testdata/write-class.ts';
import { probeMachine } from '../../teach/grade/work/probe-disks.ts';

const main = join(import.meta.dirname, '../main.ts');
const powerCut = join(import.meta.dirname, '../../teach/grade/rubric/default/power-cut.yaml');
const rubric = `version: 1
title: Disks
parts:
  - name: persistence
    says: Flushes.
    judgedBy: [alive, linearizable]
    items:
      - { name: vote, points: 2, says: Persists its vote., rules: [vote-survives-restart] }
      - { name: dark, points: 3, says: Persists its log., plan: ${JSON.stringify(powerCut)}, seeds: [1] }
  - name: later
    says: Votes.
    items:
      - { name: once, points: 1, says: Votes once., rules: [one-vote] }
`;

let directory: string;
let hasDisks: boolean;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-grade-power-'));
  await writeClass(directory, { eve: { name: 'Eve', mutant: 'never-flushes' } }, rubric);
  hasDisks = (await probeMachine('process')) === undefined;
});
afterAll(() => rm(directory, { recursive: true, force: true }));

function lab(...args: string[]) {
  const all = [
    '--conditions=raft-lab:source',
    main,
    ...args,
    '--rubric',
    'rubric.yaml',
    '--cluster',
    'process',
  ];
  const env = { ...process.env, XDG_STATE_HOME: directory };
  return spawnSync(process.execPath, all, { cwd: directory, env, encoding: 'utf8' });
}

const announced = /persistence\/vote \(2[^]*persistence\/dark \(3/;

test('grade awards no points for persistence, and a second call runs nothing', async () => {
  const { status, stderr } = lab('grade', 'class', '-j', '1');
  // The test case runs in virtual time, so only the plan needs a disk.
  expect(stderr.split('Calibrating')[0]?.includes('persistence/dark (3')).toBe(!hasDisks);
  expect(parse(await readFile(join(directory, 'grades/grades.csv')), { columns: true })).toMatchObject([
    hasDisks ? { score: '1', maximum: '6', persistence: '0' } : { score: '', maximum: '6', persistence: '' },
  ]);
  expect(status).toBe(hasDisks ? 0 : 3);
  expect(lab('grade', 'class', '-j', '1').stderr).not.toContain('Calibrating');
});

test('verify --rubric stops at the persistence part, or skips it and continues', () => {
  const { status, stdout, stderr } = lab('verify', '--mutant', 'never-flushes', '--json');
  expect(announced.test(stderr)).toBe(!hasDisks);
  const skipped = [{ items: { vote: 'skipped', dark: 'skipped' } }, { items: { once: 'passed' } }];
  expect(JSON.parse(stdout)).toMatchObject({ stages: hasDisks ? [{ items: { vote: 'failed' } }] : skipped });
  expect(status).toBe(hasDisks ? 1 : 3);
});
