/** What the test cases offer to the entry points. The API checks have their own, `api/index.ts`. */
export { knownCases } from './cases/all-cases.ts';
export { testCases } from './stages/case-suite.ts';
export { savedReplays } from './stages/saved-replay.ts';
