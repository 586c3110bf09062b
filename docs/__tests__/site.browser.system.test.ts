/**
 * Builds the site once, serves it under an arbitrary URL prefix, and opens it in a real browser.
 * @background
 */
import { describeSite } from './testing/site-tests.ts';

describeSite(36);
