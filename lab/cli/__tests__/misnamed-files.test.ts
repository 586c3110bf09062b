/** A file whose name has the wrong ending is refused with the right one. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { folder, raftLab } from '../testdata/command-line.ts';

const scenario = '# a: restart\r\nnodes 3\r\nrestart all\r\n';

test.each([
  ['test --reference --plan', 'a.txt', scenario, 'Rename it to a.scenario.'],
  ['replay --reference', 'a.scenario.txt', scenario, 'Rename it to a.scenario.'],
  ['test --reference --plan', 'a.scenario', '# a plan\nnodes: [n1]\n', 'end in .yaml'],
  ['test --adapter', 'store.yaml.txt', 'command: kv\n', 'end in .yaml'],
])('%s %s', async (command, file, text, fix) => {
  const cwd = await folder();
  writeFileSync(join(cwd, file), text);
  expect(await raftLab([...command.split(' '), file], cwd)).toMatchObject({
    exitCode: 64,
    stderr: expect.stringContaining(fix),
  });
});
