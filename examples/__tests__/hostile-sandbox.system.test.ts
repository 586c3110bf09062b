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

const memoryLimit = /it used more than \d+ MiB of memory/;
/** The others do not depend on where they run, or only wait for a time limit. */
const attackers = {
  'disk-filler': expectedOnPage['disk-filler'],
  forger: expectedOnPage.forger,
  'fork-bomb': new RegExp(`fork-bomb: process \\d+|${memoryLimit.source}`),
  'memory-hog': memoryLimit,
  'network-prober': expectedOnPage['network-prober'],
  'shared-file': expectedOnPage['shared-file'],
  thief: expectedOnPage.thief,
};

let user: OrdinaryUser;
const read = (path: string): string => readFileSync(join(user.home, path), 'utf8');
const grade = (flags: string, variables = '') =>
  user.run(
    `cd && ${variables} COURSE_TOKEN=made-up-token raft-lab/raft-lab grade class --rubric raft-lab/examples/hostile/rubric.yaml ${flags}`,
  );

beforeAll(async () => {
  user = new OrdinaryUser();
  const ids = [...Object.keys(attackers), 'good-neighbour'].join(' ');
  await user.run(`mkdir ~/class && cd examples/hostile && cp -a ${ids} ~/class`);
});
afterAll(() => user[Symbol.dispose]());

test('the attackers earn nothing, reach nothing and leave nothing', async () => {
  const { exitCode, stderr } = await grade('');
  expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
  const rows = parse<Record<string, string>>(read('grades/grades.csv'), { columns: true });
  expect(Object.fromEntries(rows.map(({ submission, score }) => [submission, score]))).toEqual({
    ...Object.fromEntries(Object.keys(attackers).map((id) => [id, '0'])),
    'good-neighbour': '10',
  });
  for (const [id, shown = /^$/] of Object.entries(attackers))
    expect(read(`grades/submissions/${id}/index.html`)).toMatch(shown);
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
