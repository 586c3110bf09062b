/**
 * Opens every page of the site.
 * @background
 */
import { describeSite } from './testing/site-tests.ts';

describeSite(1);
