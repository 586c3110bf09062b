/** The bugs of released software are all told of, and have plans; `released.long.test.ts` shows one. */
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { anchorsIn } from '../docs/testing/markdown.ts';
import { drawPlan } from '../lab/formats/plan/draw-plan.ts';
import { faultKinds } from '../lab/formats/plan/plan.ts';
import { readPlanFile } from '../lab/formats/plan/read-plan-file.ts';
import { releasedBugs } from './released/bugs.ts';

describe.each(releasedBugs)('$name', ({ name, plan }) => {
  test('has a plan that can be read', async () => {
    const drawn = drawPlan({ seed: 1, nodes: 3, durationMs: 60_000, kinds: faultKinds, rate: 400 });
    expect((await readPlanFile(join(import.meta.dirname, 'released', plan), drawn)).nodes).toHaveLength(3);
  });

  test('has its story in docs/found.md', () => expect(anchorsIn('found.md')).toContain(name));
});
