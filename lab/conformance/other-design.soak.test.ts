/** The other design's variants. They share their storage, so its crash points are tried only once. */
import { allCases, casesWithoutCrashPoints } from './cases/all-cases.ts';
import { testVariants } from './testdata/other-design-tests.ts';

testVariants(
  ['', allCases],
  ['takes-one-entry votes-in-the-old-term commits-to-its-end', casesWithoutCrashPoints],
);
