import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { generatePlan } from '../generate/generate-plan.ts';
import { readPlanFile } from '../read-plan-file.ts';
import { upgradeText } from './upgrade.ts';

const combination = `let a = follower
kill a
heal
restart
let behind = minority except leader a
isolate behind
write before
let ahead = minority except behind a
isolate ahead
heal behind
write after
read-back
`;

test.each(['', '# a node crashes; then it restarts\n', '# Every majority needs a for this write.\n'])(
  'the lines decide whether a file is a saved combination, and not the comment %j',
  (comment) => {
    const own = `${comment}isolate n1\nkill n1\nheal\nrestart`;
    expect(upgradeText(own)).toBe(own);
    expect(upgradeText(comment + combination)).toContain('\ntry heal\n');
  },
);

test("a user's file runs as it is written, even if it ends like a combination", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-upgrade-'));
  const file = join(folder.path, 'mine.scenario');
  await writeFile(file, `nodes 5\n${combination.replace('kill a\nheal\nrestart', 'isolate a\nheal')}`);
  const base = generatePlan({ seed: 1, nodes: 5, durationMs: 1_000, kinds: [], rate: 1 });
  expect((await readPlanFile(file, base)).scenarios?.[0]?.text).toContain('\nheal\n');
});
