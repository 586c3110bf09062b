import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import type { Severity } from '../check/rules/impacts.ts';
import type { Stage } from '../stages/stage.ts';
import { commandNode } from '../stages/testdata/nodes.ts';
import { showStages } from './show-stages.ts';

function failing(name: string, severity: Severity): Stage {
  const screen = { headline: name, output: [`<evidence of ${name}>`], links: [] };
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
