import { testAgreement } from './testdata/agreement-tests.ts';
import { seeds } from '../../support/testing/sampled.ts';

testAgreement(
  seeds(
    Array.from({ length: 5_000 }, (_, at) => at + 1),
    100_000,
  ),
);
