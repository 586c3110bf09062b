/**
 * Grading with Slurm gives the same grades as grading on one machine.
 * @exclusive
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { writeClass } from '../../teach/grade/testdata/write-class.ts';
import { describeWithSlurm } from '../../teach/grade/slurm/testdata/with-slurm.ts';

const classOf: Readonly<Record<string, unknown>> = {
  good: { name: 'Good', reference: true },
  lost: { name: 'Lost', command: './nothing-here' },
};
const rubric = `version: 1
title: Small class
parts:
  - name: contract
    says: Responds.
    items:
      - { name: all, points: 3, says: Responds., contract: rest }
  - name: quiet
    says: Serves.
    items:
      - { name: one, points: 2, says: Serves., plan: quiet.yaml, seeds: [1] }
`;

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-slurm-test-'));
  await writeClass(directory, classOf, rubric);
});
afterAll(() => rm(directory, { recursive: true, force: true }));

function grade(
  args: readonly string[],
  during: (child: ChildProcess, stderr: string) => void = () => undefined,
): Promise<{ readonly exitCode: number | null; readonly stderr: string }> {
  return new Promise((resolve) => {
    const main = join(import.meta.dirname, '../main.ts');
    const words = [
      '--conditions=raft-lab:source',
      main,
      'grade',
      'class',
      '--rubric',
      'rubric.yaml',
      ...args,
    ];
    const child = spawn(process.execPath, words, {
      cwd: directory,
      env: { ...process.env, XDG_STATE_HOME: directory },
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    let stderr = '';
    child.stderr.on('data', (chunk) => {
      stderr += String(chunk);
      during(child, stderr);
    });
    child.on('close', (exitCode) => resolve({ exitCode, stderr }));
  });
}
const gradebook = (out: string) => readFile(join(directory, out, 'grades.csv'), 'utf8');

describeWithSlurm('grading with Slurm', () => {
  test('resumes after the submitting process was interrupted or killed', async () => {
    const many = ['--slurm', '2', '-j', '1', '--out', 'many'];
    const endedBy = (signal: NodeJS.Signals) =>
      grade(many, (child, stderr) => {
        if (/Submitted[^]*[12] run/.test(stderr) && !stderr.includes(signal)) child.kill(signal);
      });
    const interrupted = await endedBy('SIGINT');
    expect(interrupted.exitCode).toBe(4);
    expect(interrupted.stderr).toMatch(/^Interrupted\b/m);
    const killed = await endedBy('SIGKILL');
    expect(killed.exitCode).toBeNull();
    expect(killed.stderr).toContain('Submitted to Slurm');

    const again = await grade(many);
    expect(again.stderr).not.toContain('Submitted to Slurm');
    expect(again.exitCode).toBe(0);

    expect(await gradebook('many')).toMatch(/good,Good,5,5,.*\n.*lost,Lost,0,5,/);

    // Rerunning with a different number of Slurm jobs must not grade anything again.
    const divided = await grade(['--slurm', '3', '--out', 'many']);
    expect(divided.stderr).not.toContain('Submitted to Slurm');
  });

  test('matches local grading', async () => {
    expect(await grade(['--out', 'one'])).toHaveProperty('exitCode', 0);
    expect(await gradebook('many')).toBe(await gradebook('one'));
  });
});
