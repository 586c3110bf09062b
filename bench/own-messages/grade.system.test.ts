/** Grades a node whose messages the lab cannot read, in the sandbox. */
import { execFileSync } from 'node:child_process';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { folder, raftLab } from '../../lab/cli/testdata/command-line.ts';
import { describeOnLinux } from '../../lab/support/testing/test-with.ts';

const rubric = `version: 1
title: Restarts
caps: { data: 50, progress: 90, harmless: 100 }
parts:
  - name: persistence
    points: 10
    description: Nothing is forgotten.
    scenarios: [persistence]
    items: [{ name: starts, description: It starts., contract: [readiness] }]
`;

describeOnLinux('the recorder')('grade', () => {
  test('caps a node that forgets its vote, by a counterexample', async () => {
    const cwd = await folder();
    await cp(join(import.meta.dirname, 'python'), join(cwd, 'class/eve'), { recursive: true });
    const patch = join(import.meta.dirname, 'mistakes/python-09.patch');
    execFileSync('patch', ['--strip', '1', '--input', patch], { cwd: join(cwd, 'class/eve') });
    await writeFile(join(cwd, 'rubric.yaml'), rubric);
    const { exitCode, stdout } = await raftLab(['grade', 'class', '--rubric', 'rubric.yaml'], cwd);
    expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/eve +5 of 10 +lost in persistence/)]);
    expect(await readFile(join(cwd, 'grades/submissions/eve/index.html'), 'utf8')).toContain(
      'both lead term',
    );
  });
});
