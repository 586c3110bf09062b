import { testAgreement } from './testdata/agreement-tests.ts';

testAgreement(Array.from({ length: 5_000 }, (_, at) => at + 1));
