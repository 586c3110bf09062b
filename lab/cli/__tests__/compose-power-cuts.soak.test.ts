/** A pass and a failure with each kind of mount. */
import { describeMounts } from '../testdata/compose-power-cuts-tests.ts';

describeMounts(['./data:/tmp', '/tmp'], ['named:/tmp', '/tmp']);
