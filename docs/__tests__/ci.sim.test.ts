import { globSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { folder, raftLab } from '../../lab/cli/testdata/command-line.ts';
import { fencesIn } from './testing/markdown.ts';

interface GitLabFile {
  readonly raft: { readonly artifacts: { readonly reports: { readonly junit: string[] } } };
}

test.each([
  ['the stages', 'test --reference --plan a.scenario'],
  ['a run', 'test --reference --cluster process --nodes 1 --nemesis none --time 1'],
])("GitLab's sample finds the JUnit report of %s", async (_, command) => {
  const sample = fencesIn('reference/ci.md').find(({ text }) => text.startsWith('raft:'));
  const { junit } = (parse(sample?.text ?? '') as GitLabFile).raft.artifacts.reports;
  const cwd = await folder();
  writeFileSync(join(cwd, 'a.scenario'), 'clocks separate\nelect n1');
  await raftLab([...command.split(' '), '--out', 'raft-reports'], cwd);
  expect(globSync(junit, { cwd })).toHaveLength(1);
});
