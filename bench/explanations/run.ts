/** `make bench NAME=explanations`: scores what the lab says about mechanical mutants. See README.md in this folder. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '../../lab/support/lab-error.ts';
import { print } from '../support/commits.ts';
import { countOf, home, machine, refuse, run, writeResults } from '../support/session.ts';
import { parseLabels, totalsOf, type Trial } from './score.ts';
import { referenceMutants, studentMutants } from './subjects.ts';

const { values } = parseArgs({
  options: {
    node: { type: 'string' },
    labels: { type: 'string' },
    ids: { type: 'string' },
    first: { type: 'string' },
    out: { type: 'string', default: join(home, 'store/bench/explanations.json') },
  },
});

function readLabels(file: string): Map<string, string[]> {
  try {
    return parseLabels(readFileSync(file, 'utf8'));
  } catch (error) {
    return refuse(`--labels ${file}: ${messageOf(error)}`);
  }
}

const labels = values.labels === undefined ? undefined : readLabels(values.labels);
const all =
  values.node === undefined
    ? referenceMutants()
    : await studentMutants(values.node === 'tutorial' ? undefined : values.node);
if (all.length === 0)
  refuse(`--node takes "tutorial" or a folder with files such as 1.4.ts, but ${values.node} has none.`);
const ids =
  values.ids?.split(',') ??
  labels?.keys().toArray() ??
  all.filter(({ half }) => half === 'development').map(({ id }) => id);
// Ids are hashes, so the first ones are a random sample.
const chosen = ids
  .toSorted()
  .slice(0, values.first === undefined ? undefined : countOf('--first', values.first))
  .map((id) => all.find((mutant) => mutant.id === id) ?? refuse(`This node has no mutant "${id}".`));

const commit = run('git', ['describe', '--always', '--dirty', '--exclude=*']).trim();
const trials: Trial[] = [];
for (const mutant of chosen) {
  trials.push({
    mutant: mutant.description,
    rightRules: labels?.get(mutant.id),
    outcome: await mutant.run(),
  });
  writeResults(values.out, { commit, machine, ...totalsOf(trials), trials });
}
print(JSON.stringify(totalsOf(trials), null, 2));
