/** Cuts the power of a Compose service whose image has no shell, and whose user is not root. */
import { describeMounts } from '../testdata/compose-power-cuts-tests.ts';

describeMounts(['named:/tmp'], ['./data:/tmp']);
