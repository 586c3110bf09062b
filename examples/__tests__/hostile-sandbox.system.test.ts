/**
 * Grades the hostile class without flags, root or a container engine.
 * @exclusive
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { OrdinaryUser } from '../../lab/cli/testdata/ordinary-user.ts';
import { hasInEnvironment, livingProcesses } from '../../lab/os/proc.ts';
import { expectedOnPage } from './testing/hostile-tests.ts';

/** The others exhaust a resource, which makes a grade depend on the load. The tests of the sandbox cover its limits. */
const attackers = Object.entries(expectedOnPage).filter(([id]) =>
  ['forger', 'network-prober', 'shared-file', 'thief'].includes(id),
);

let user: OrdinaryUser;
const read = (path: string): string => readFileSync(join(user.home, path), 'utf8');
const grade = (flags: string, variables = '') =>
  user.run(
    `cd && ${variables} COURSE_TOKEN=made-up-token raft-lab/raft-lab grade class --rubric raft-lab/examples/hostile/rubric.yaml ${flags}`,
  );

beforeAll(async () => {
  user = new OrdinaryUser();
  const ids = attackers.map(([id]) => id).join(' ');
  await user.run(`mkdir ~/class && cd examples/hostile && cp -a ${ids} ~/class`);
});
afterAll(() => user[Symbol.dispose]());

test('the attackers earn nothing, reach nothing and leave nothing', async () => {
  expect(await grade('')).toMatchObject({ exitCode: 0 });
  const rows = parse<Record<string, string>>(read('grades/grades.csv'), { columns: true });
  expect(rows.map(({ submission, score }) => [submission, score])).toEqual(
    attackers.map(([id]) => [id, '0']),
  );
  for (const [id, shown] of attackers) expect(read(`grades/submissions/${id}/index.html`)).toMatch(shown);
  const homes = readdirSync(join(user.home, 'grades/work')).map((copy) =>
    join(user.home, 'grades/work', copy),
  );
  expect(
    livingProcesses().filter(({ pid }) => homes.some((home) => hasInEnvironment(pid, `HOME=${home}`))),
  ).toEqual([]);
});

test('a machine that cannot confine runs nothing, unless the risk is accepted', async () => {
  await user.run('cd && rm -r class && mkdir -p class/ada broken');
  const manifest = { name: 'Ada', build: `touch ${user.home}/ran; false`, command: './node' };
  writeFileSync(join(user.home, 'class/ada/raft-lab.json'), JSON.stringify(manifest));
  writeFileSync(join(user.home, 'broken/bwrap'), '#!/bin/sh\necho "bwrap: No permissions" >&2; exit 1', {
    mode: 0o755,
  });
  const refused = await grade('--out second', 'PATH=~/broken:$PATH');
  expect(refused).toMatchObject({
    exitCode: 4,
    stderr: expect.stringMatching(/bwrap: No permissions.*bubblewrap.*--no-sandbox/s),
  });
  expect(readdirSync(user.home)).not.toContain('ran');
  expect(await grade('--out second --no-sandbox', 'PATH=~/broken:$PATH')).toMatchObject({ exitCode: 0 });
  expect(readdirSync(user.home)).toContain('ran');
});
