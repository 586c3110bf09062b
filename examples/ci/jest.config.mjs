/** @type {import('jest').Config} */
export default {
  testMatch: ['<rootDir>/tests/**/*.test.ts'],
  extensionsToTreatAsEsm: ['.ts'],
  transform: {
    '^.+\\.ts$': [
      '@swc/jest',
      {
        jsc: { parser: { syntax: 'typescript', explicitResourceManagement: true }, target: 'es2024' },
        module: { type: 'es6' },
      },
    ],
  },
  // A run takes the workload's duration plus a few seconds, and longer if the cluster does not recover.
  testTimeout: 90_000,
  // Each test starts its own cluster and is sensitive to timing, so run the tests one at a time.
  maxWorkers: 1,
};
