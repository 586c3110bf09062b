/** The entry point of a page that has step-by-step views, but no timeline. */
import { translate } from '../language.ts';
import { startViewers } from './start.ts';

translate(document);
await startViewers();
