/** @background Opens every page of the site. */
import { describeSite } from './testing/site-tests.ts';

describeSite(1);
