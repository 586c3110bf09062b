/** What only stored runs and released programs need. The entry points load it for those alone. */
export { judge, run, type RunSettings } from './library.ts';
