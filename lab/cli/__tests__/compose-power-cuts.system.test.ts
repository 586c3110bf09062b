/** Cuts the power of a Compose service whose image has no shell, and whose user is not root. */
import { describeMounts } from '../testdata/compose-power-cuts-tests.ts';
import { sampled } from '../../support/testing/sampled.ts';

describeMounts(
  sampled(['named:/tmp', './data:/tmp', '/tmp']),
  sampled(['./data:/tmp', 'named:/tmp', '/tmp']),
);
