/**
 * These plans share files and code with today's default run. If a change there fails this test, keep a copy of the
 * former version in this folder: the digests must stay, or late submissions get other tests than their class.
 */
import { hash } from 'node:crypto';
import { expect, test } from '@jest/globals';
import type { PlanShape } from '../../formats/plan/generate/plan-shape.ts';
import { clusterPlan } from './cluster-plan.ts';
import { loadPlan } from './load-plan.ts';

test.each<[PlanShape['without'], number, string, string]>([
  [[], 1, '8fa8b304f1ee', 'a7f1dfcff9e9'],
  [[], 2, 'a4a8fb5fac67', 'd7c40dbebdac'],
  [['membership', 'transfer'], 1, '8cb4c8c33a10', '9595c174dbf3'],
  [['restarts', 'idempotency', 'snapshot'], 1, '9fb43884ba1a', '557387e5bcde'],
])('the graded plans without %j are unchanged for seed %i', (without, seed, ...digests) => {
  const plans = [clusterPlan({ without }, seed), loadPlan({ without }, seed)];
  expect(plans.map((plan) => hash('sha256', JSON.stringify(plan)).slice(0, 12))).toEqual(digests);
});
