/**
 * Checks that each known bug in a released Raft library has a description, and that its plan is valid.
 * `released.system.test.ts` reproduces one of the bugs.
 */
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { anchorsIn } from '../../docs/__tests__/testing/markdown.ts';
import { generatePlan } from '../../lab/formats/plan/generate/generate-plan.ts';
import { faultKinds } from '../../lab/formats/plan/plan.ts';
import { readPlanFile } from '../../lab/formats/plan/read-plan-file.ts';
import { releasedBugs } from '../released/bugs.ts';

describe.each(releasedBugs.filter((bug) => 'plan' in bug))('$name', ({ plan }) => {
  test('has a valid plan', async () => {
    const defaults = generatePlan({ seed: 1, nodes: 3, durationMs: 60_000, kinds: faultKinds, rate: 400 });
    expect((await readPlanFile(join(import.meta.dirname, '../released', plan), defaults)).nodes).toHaveLength(
      3,
    );
  });
});

test.each(releasedBugs)('$name has a section in docs/evidence/bugs.md', ({ name }) =>
  expect(anchorsIn('evidence/bugs.md')).toContain(name),
);
