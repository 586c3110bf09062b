/**
 * `make bench-stores`: runs a default `verify` on released stores, one after another, and prints a table. Exits with
 * code 1 unless each store ran and passed. README.md has the flags. Arguments after `--` go to every call of `verify`.
 */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '../../lab/support/lab-error.ts';
import { print } from '../support/commits.ts';
import { home, machine, refuse, writeResults } from '../support/session.ts';
import { measure } from './measure.ts';
import { stores, type PreparedStore } from './stores.ts';
import { formatTable, hasPassed, verdictOf, type StoreResult } from './table.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    stores: { type: 'string', default: Object.keys(stores).join(',') },
    cache: { type: 'string', default: join(home, '.cache/stores') },
    lab: { type: 'string', default: home },
    out: { type: 'string', default: join(home, 'store/bench-stores') },
    'install-only': { type: 'boolean', default: false },
  },
});
const chosen = [...new Set(values.stores.split(','))].map((store) => {
  const prepare = Object.hasOwn(stores, store) ? stores[store] : undefined;
  const names = Object.keys(stores).join(', ');
  return { store, prepare: prepare ?? refuse(`There is no store "${store}". Choose from ${names}.`) };
});
const lab = resolve(values.lab);
if (!existsSync(join(lab, 'raft-lab')))
  refuse(`LAB must be a checkout of Raft Lab, but ${lab} has no raft-lab.`);

// All installations come first, so that a missing store shows at once.
const prepared = new Map<string, PreparedStore>();
const results: StoreResult[] = [];
for (const { store, prepare } of chosen) {
  try {
    const ready = await prepare(resolve(values.cache));
    prepared.set(store, ready);
    if (values['install-only']) print(`${store}: ${ready.release} is ready`);
  } catch (error) {
    results.push({ store, notRun: messageOf(error) });
    print(`${store}: not run. ${messageOf(error)}`);
  }
}
if (values['install-only']) process.exit(results.length === 0 ? 0 : 1);

// A new folder for each call, because `verify` would first retry a failure that it finds in an old one.
const out = resolve(values.out, new Date().toISOString().replaceAll(':', '-'));
const interrupt = new AbortController();
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, () => interrupt.abort());
for (const [store, ready] of prepared) {
  const expected = join(import.meta.dirname, store, 'expected-failures.yaml');
  const flags = [...(existsSync(expected) ? ['--expected-failures', expected] : []), ...positionals];
  const { signal } = interrupt;
  const result: StoreResult = signal.aborted
    ? { store, notRun: 'The benchmark was interrupted.' }
    : { store, ...(await measure(ready, { lab, flags, folder: join(out, store), signal })) };
  results.push(result);
  const headline = 'headline' in result ? result.headline : undefined;
  print(`${store}: ${verdictOf(result)}${headline === undefined ? '' : `. ${headline}`}`);
  writeResults(join(out, 'results.json'), { machine, lab, flags: positionals, results });
}

print(`\n${formatTable(results)}`);
process.exitCode = results.every(hasPassed) ? 0 : 1;
