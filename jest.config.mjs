import { randomUUID } from 'node:crypto';
import { availableParallelism } from 'node:os';

// Lets the workers of one run share what they build.
process.env.RAFT_LAB_TEST_RUN ??= randomUUID();

/** @type {import('jest').Config} */
export default {
  filter: '<rootDir>/tools/test/filter.ts',
  runner: '<rootDir>/tools/test/pools.ts',
  testRunner: '<rootDir>/tools/test/run-file.ts',
  reporters: ['<rootDir>/tools/test/reporter.ts'],
  // Tests run from source on the pinned Node, as native ES modules. In Jest's sandbox, @swc/jest strips the types.
  testEnvironment: '<rootDir>/tools/test/environment.mjs',
  testEnvironmentOptions: { customExportConditions: ['raft-lab:source', 'node'] },
  transformIgnorePatterns: ['/node_modules/', '/tools/test/(?!.*\\.test\\.ts)'],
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
  testMatch: ['<rootDir>/{checker,workloads,node,lab,docker,docs,examples,bench,tools}/**/*.test.ts'],
  // These examples are separate projects. Other tests run them the way a user would.
  testPathIgnorePatterns: [
    '/node_modules/',
    '<rootDir>/examples/ci/',
    '<rootDir>/examples/own-api/',
    '<rootDir>/examples/runners/',
  ],
  modulePathIgnorePatterns: ['/dist/', '<rootDir>/store/', '<rootDir>/lab/formats/migrate/testdata/'],
  // Only there to stop a hung test: a test must not time out because the machine is busy.
  testTimeout: 1_800_000,
  // A worker with a low priority needs more than the default half second to exit. `environment.mjs` finds
  // real leaks.
  workerGracefulExitTimeout: 10_000,
  maxWorkers: availableParallelism(),
  // Run even a file's `test.concurrent` tests one at a time. The workers' clusters already fill the
  // cores.
  maxConcurrency: 1,
};
