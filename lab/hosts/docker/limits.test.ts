import { expect, test } from '@jest/globals';
import { cpuLimit } from './limits.ts';

test.each([
  ['two CPUs on a large machine', { NCPU: 8, CpuCfsQuota: true }, { NanoCpus: 2e9 }],
  ['no more CPUs than the engine has', { NCPU: 1 }, { NanoCpus: 1e9 }],
  ['no CPU limit if the engine cannot set one', { NCPU: 8, CpuCfsQuota: false }, {}],
])('a node gets %s', (_name, engine, limit) => expect(cpuLimit(engine)).toEqual(limit));
