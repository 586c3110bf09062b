import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import type { Severity } from '../check/rules/impacts.ts';
import type { NodeSpec } from '../cluster/node-spec.ts';
import type { Stage } from '../stages/stage.ts';
import { commandNode } from '../stages/testdata/nodes.ts';
import { pagePython } from '../support/page-python.ts';
import { withVariables } from '../support/testing/with-variables.ts';
import { showStages } from './show-stages.ts';

function failing(name: string, severity: Severity, evidence = `<evidence of ${name}>`): Stage {
  const screen = { headline: name, output: [evidence], links: [] };
  const checks = [{ name, outcome: 'failed', concern: 'safety', seen: '' } as const];
  const findings = [{ name, severity, consequence: `<${name} is listed>`, screen }];
  return {
    name,
    isVirtual: true,
    run() {
      process.stdout.write(`<${name} runs>`);
      return Promise.resolve({ checks, findings, screen, summary: '', evidence: undefined });
    },
  };
}

test.each([
  ['harmless', ['a is listed', 'b is listed']],
  ['data', ['evidence of b', 'a is listed']],
] as const)(
  'the first failure is explained once, before a stage that finds a %s one',
  async (severity, end) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-show-'));
    using write = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
    await showStages(
      { node: commandNode('./mine') },
      [[failing('a', 'progress')], [failing('b', severity)]],
      { out: folder.path, signal: new AbortController().signal },
      { title: '', json: false, rerun: '', afterPass: [] },
    );
    expect(write.mock.calls.join().match(/(?<=<)[^>]+/g)).toEqual([
      'a runs',
      'evidence of a',
      'b runs',
      ...end,
    ]);
  },
);

test.each([
  ['3.9', 'SyntaxError', 'at the end', true],
  ['3.9', 'SyntaxError', 'before a later stage', true],
  ['3.9', 'SyntaxError', 'as the failure so far', true],
  ['3.9', 'IndexError', 'at the end', false],
  [pagePython, 'SyntaxError', 'at the end', false],
])('in Python %s, a %s that is shown %s names the version: %s', async (version, error, when, isNamed) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-show-'));
  await writeFile(join(folder.path, 'python3'), `#!/bin/sh\necho Python ${version}.1\n`, { mode: 0o755 });
  using _ = withVariables({ PATH: `${folder.path}:${process.env.PATH}` });
  using write = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
  const program = {
    kind: 'project',
    folder: folder.path,
    manifest: { steps: true, command: 'python3 node.py' },
  };
  const screen = { headline: 'a', output: [error], links: [] };
  await showStages(
    { node: { spec: { program, cluster: 'auto', env: {} } as NodeSpec } },
    [[failing('a', 'progress', error)], ...(when === 'at the end' ? [] : [[failing('b', 'harmless')]])],
    { out: folder.path, signal: new AbortController().signal },
    {
      title: '',
      json: false,
      rerun: '',
      afterPass: [],
      ...(when.endsWith('so far') && { screenSoFar: () => screen }),
    },
  );
  const texts = [write.mock.calls.join(), await readFile(join(folder.path, 'summary.md'), 'utf8')];
  expect(texts.map((text) => text.includes(`Python ${version}`))).toEqual([isNamed, isNamed]);
});
