/** A majority owes progress while a minority is paused, and every legal variant delivers it. */
import { expect, test } from '@jest/globals';
import { variants } from '@raft-lab/node/variants/variants.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { withVariants } from '../reference/changed-node.ts';
import { generateSimRun, simDefaults } from '../sim-plan.ts';
import { simulateReference } from '../sim-run.ts';

const setup = generateSimRun({ ...simDefaults, seed: 1, isDefaultRun: true });
/** Each pause outlasts the time in which the lab confirms a stall. */
const text = `nodes 3
rate 5
write x
pause leader
sleep 10s
read x
resume
let a = follower
pause a
sleep 10s
write x`;

test.each(Object.keys(variants))('%s passes', async (name) => {
  const plan = scenarioPlan(text, 'a.scenario', setup.plan);
  const { verdict, finding } = await simulateReference(withVariants([name]), { ...setup, plan });
  expect([verdict, finding]).toEqual(['pass', undefined]);
});
