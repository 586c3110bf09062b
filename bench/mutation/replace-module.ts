/** For `node --import`: loads the file `mutated` instead of the module `original`. Both are in this module's query. */
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';

const query = new URL(import.meta.url).searchParams;
const source = readFileSync(query.get('mutated') ?? '', 'utf8');

registerHooks({
  load: (url, context, next) =>
    url === query.get('original') ? { ...next(url, context), source } : next(url, context),
});
