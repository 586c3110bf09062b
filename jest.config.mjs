import { randomUUID } from 'node:crypto';
import { availableParallelism } from 'node:os';

// Lets the workers of one run share what they build.
process.env.RAFT_LAB_TEST_RUN ??= randomUUID();

// Tests run from source on the pinned Node, as native ES modules; @swc/jest strips the types.
const environment = {
  testEnvironment: '<rootDir>/.ci/test-environment.mjs',
  testEnvironmentOptions: { customExportConditions: ['raft-lab:source', 'node'] },
};

/** Long tests take minutes each. They run only if the command line names them, as `make test-long` does. */
const namesLongTests = process.argv.some((word) => word.includes('.long.test'));

/** Files that repeat, with another host, store, node or way to install, what the named file tests for every change. */
const repetitions = [
  // lab/cli/installed.long.test.ts
  'checker/package.long.test.ts',
  'examples/ci.long.test.ts',
  // examples/etcd.long.test.ts
  'examples/consul.long.test.ts',
  // examples/own-api.long.test.ts
  'examples/released.long.test.ts',
  // lab/cli/grade.long.test.ts. The short tests in lab/grade use the real Redis and Slurm.
  'lab/cli/queue.long.test.ts',
  'lab/cli/slurm.long.test.ts',
  'examples/class-matrix.long.test.ts',
  // examples/mit/mit.long.test.ts
  'lab/conformance/other-design.long.test.ts',
  // lab/hosts/docker/docker-cluster.test.ts
  'lab/hosts/docker/captured-links.long.test.ts',
  'lab/hosts/docker/recorded-disks.long.test.ts',
  // lab/hosts/process/messages.test.ts
  'lab/hosts/docker/messages.long.test.ts',
  // lab/hosts/process/adapters.test.ts
  'lab/hosts/docker/adapters.long.test.ts',
  // lab/cli/ordinary-user.long.test.ts
  'lab/cli/grade-power-cuts.long.test.ts',
  // lab/jest/cluster.long.test.ts
  'lab/jest/containers.long.test.ts',
  // lab/cli/replay-reproducers.long.test.ts
  'lab/jest/replay-reproducer.long.test.ts',
  // lab/sim/campaign/variant-campaign.test.ts
  'lab/sim/campaign/variant-campaign.long.test.ts',
];
const leftOut = namesLongTests && process.env.RAFT_LAB_NIGHTLY !== '1' ? repetitions : [];

/** @type {import('jest').Config} */
export default {
  ...environment,
  extensionsToTreatAsEsm: ['.ts'],
  transform: {
    '^.+\\.ts$': [
      '@swc/jest',
      {
        jsc: {
          parser: { syntax: 'typescript', explicitResourceManagement: true },
          target: 'es2024',
          experimental: { keepImportAttributes: true },
        },
        module: { type: 'es6' },
      },
    ],
  },
  testMatch: ['<rootDir>/{checker,workloads,node,lab,docker,docs,examples,bench,compat}/**/*.test.ts'],
  // These examples are separate projects. Other tests run them the way a user would.
  testPathIgnorePatterns: [
    '/node_modules/',
    '<rootDir>/examples/ci/',
    '<rootDir>/examples/own-api/',
    '<rootDir>/examples/runners/',
    ...(namesLongTests ? [] : ['\\.long\\.test\\.ts$']),
    ...leftOut.map((file) => `<rootDir>/${file}`),
  ],
  modulePathIgnorePatterns: ['/dist/', '<rootDir>/store/', '<rootDir>/compat/testdata/'],
  // Only there to stop a hung test: a test must not time out because the machine is busy.
  testTimeout: 600_000,
  runner: [
    '<rootDir>/.ci/test-runner.mjs',
    {
      // A smaller pool spreads the long CPU-bound tests over the whole run, where they fill the clusters' idle time.
      computingWorkers: Math.ceil(availableParallelism() / (namesLongTests ? 2 : 1)),
      computing: [
        'checker/',
        'workloads/',
        'node/core/',
        'node/storage/',
        'lab/browser/',
        'lab/check/',
        'lab/raftgo/',
        'lab/formats/',
        'lab/results/',
        'lab/sim/',
        'lab/support/',
        'lab/grade/outputs/',
        'lab/grade/submission/',
        'lab/conformance/api/examine.long.test.ts',
        'lab/cli/entry-points-mutants.long.test.ts',
        'lab/conformance/shrink/',
        'lab/conformance/steps/',
        'lab/cli/go-test.long.test.ts',
        'lab/hosts/docker/contained-build.long.test.ts',
        'lab/hosts/docker/images/submission-image.long.test.ts',
        'lab/grade/work/prepare-course.long.test.ts',
        'examples/python/python.long.test.ts',
        'examples/mit/samples.long.test.ts',
        'examples/mit/simulation.long.test.ts',
        'docs/mutants.test.ts',
        'docs/mutants.long.test.ts',
        'docs/rules-power.long.test.ts',
        'docs/site.browser.long.test.ts',
      ],
      exclusive: [
        'lab/cli/ordinary-user-jepsen.long.test.ts',
        'lab/cli/grade.long.test.ts',
        'lab/cli/queue.long.test.ts',
        'lab/cli/slurm.long.test.ts',
        'examples/hostile.long.test.ts',
      ],
      longest: [
        'docs/mutants.long.test.ts',
        'lab/cli/installed.long.test.ts',
        'docs/course.long.test.ts',
        'lab/cli/entry-points.long.test.ts',
        'examples/mit/simulation.long.test.ts',
        'docs/site.browser.long.test.ts',
        'lab/browser/tutorial.browser.long.test.ts',
        'lab/cli/grade-course.long.test.ts',
        'examples/mit/verify.long.test.ts',
        'examples/etcd.long.test.ts',
        'lab/cli/expected-failures.long.test.ts',
        'examples/mit/mit.long.test.ts',
        'docs/shell.long.test.ts',
        'lab/cli/jepsen.long.test.ts',
        'examples/own-api.long.test.ts',
        'examples/ci.long.test.ts',
        'lab/cli/ordinary-user.long.test.ts',
        'lab/conformance/other-design.long.test.ts',
        'lab/conformance/crash/crash.long.test.ts',
        'lab/sim/playground/playground.browser.long.test.ts',
        'lab/hosts/docker/docker-failures.long.test.ts',
        'lab/cli/main.long.test.ts',
        'lab/jest/cluster.long.test.ts',
        'node/node.long.test.ts',
        'lab/hosts/process/process-cluster.test.ts',
        'lab/hosts/docker/docker-cluster.test.ts',
        'lab/network/toxiproxy.test.ts',
        'lab/cli/jepsen.test.ts',
      ],
    },
  ],
  // A worker with a low priority needs more than the default half second to exit. `.ci/test-environment.mjs` finds
  // real leaks.
  workerGracefulExitTimeout: 10_000,
  maxWorkers: availableParallelism(),
  // Run even a file's `test.concurrent` tests one at a time. On two cores, each worker can run only one
  // cluster.
  maxConcurrency: 1,
  reporters: ['default', ['<rootDir>/.ci/summary-reporter.mjs', { leftOut }]],
};
