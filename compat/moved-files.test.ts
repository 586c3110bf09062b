/** Released commands and rubrics name the built-in rubrics and plans by their former paths. */
import { cp, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { readSelectedPlan } from '../lab/teach/stages/judged-plan.ts';
import { defaultRubric, readRubric } from '../lab/teach/grade/rubric/read-rubric.ts';

test.each(['rubric/course/rubric.yaml', 'rubric/default/rubric.yaml', 'rubrics/default.yaml'])(
  'lab/grade/%s is the same rubric, with its plans',
  async (file) => {
    expect(await readRubric(`lab/grade/${file}`)).toEqual(await readRubric(`lab/teach/grade/${file}`));
  },
);

test('a plan of an installed package is found, unless the user has a file at its former path', async () => {
  await using project = await mkdtempDisposable(join(tmpdir(), 'raft-lab-moved-'));
  const dist = join(project.path, 'node_modules/raft-lab/dist');
  const [builtIn, former] = [
    join(defaultRubric, '../swap.yaml'),
    join(dist, 'grade/rubric/default/swap.yaml'),
  ];
  await expect(readSelectedPlan(former)).rejects.toThrow(former);
  await cp(builtIn, join(dist, 'teach/grade/rubric/default/swap.yaml'));
  expect(await readSelectedPlan(former)).toEqual(await readSelectedPlan(builtIn));
  const own = join(defaultRubric, '../power-cut.yaml');
  await cp(own, former);
  expect(await readSelectedPlan(former)).toEqual(await readSelectedPlan(own));
});
