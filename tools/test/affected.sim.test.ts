import { expect, test } from '@jest/globals';
import { affectedBy, readScripts } from './affected.ts';

const scripts = readScripts();

test.each([
  ['an import', 'lab/formats/plan/scenario/planned-scenario.ts', 'lab/run/describe-position.test.ts'],
  ['a package', 'node/core/election.ts', 'lab/sim/conformance.test.ts'],
  ['a golden file', 'lab/cli/testdata/screen.golden.txt', 'lab/cli/screen.test.ts'],
  ['the command line', 'lab/cli/test-command.ts', 'lab/cli/__tests__/jepsen.test.ts'],
  ['the launcher', 'lab/cli/test-command.ts', 'examples/__tests__/own-api.system.test.ts'],
  ['a child process of the lab', 'lab/network/proxy/main.ts', 'lab/cli/__tests__/jepsen.test.ts'],
  ['a folder of plans', 'examples/plans/power-cut.yaml', 'lab/cli/__tests__/jepsen.test.ts'],
  ['a folder of C', 'lab/hosts/docker/init/init.c', 'lab/hosts/docker/docker-cluster.system.test.ts'],
  ['a folder of Go', 'lab/teach/raftgo/bridge/labrpc/figure2.go', 'examples/mit/mit.system.test.ts'],
  ['a program in Python', 'examples/python/raft/progress.py', 'examples/python/python.sim.test.ts'],
  ['a page', 'docs/reference/damage.md', 'docs/__tests__/readme.test.ts'],
])('a change reaches a test through %s', (_, changed, file) => {
  const affected = affectedBy([changed], scripts);
  expect(affected.has(file)).toBe(true);
  expect(affected.has('workloads/random.test.ts')).toBe(false);
});

test('a change of the dependencies affects every test', () => {
  expect(affectedBy(['package-lock.json'], scripts).has('workloads/random.test.ts')).toBe(true);
});
