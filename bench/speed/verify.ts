/**
 * `make bench-verify`: times `verify` at an earlier commit and at HEAD. Exits with code 1 if a verdict is wrong,
 * because the times then compare different work. The parts are:
 *
 * - `failure`: the mutant `votes-twice`, which must fail
 * - `pass`: the reference node, which must pass
 * - `python`: the Python example, which must pass; not run by default
 * - `mutants`: the ten mutants whose names have the lowest SHA-256. HEAD must catch those that the base catches.
 *
 * Arguments after `--` go to every call of `verify`.
 */
import { hash } from 'node:crypto';
import { parseArgs } from 'node:util';
import { mutants } from '../../lab/support/mutants.ts';
import { shellWord } from '../../lab/support/shell-word.ts';
import { Comparison, countOf, print, printMedians, type Pair } from '../support/commits.ts';

const mutantCount = 10;
const passed = 0;
const failed = 1;

interface Part {
  /** Maps the name of each measurement to the arguments that select its node. */
  readonly nodes: Readonly<Record<string, string>>;
  readonly isValid: (pair: Pair) => boolean;
}

const bothExitWith =
  (code: number) =>
  ({ base, head }: Pair): boolean =>
    base.exitCode === code && head.exitCode === code;

const sampledMutants = mutants
  .map(({ name }) => name)
  .toSorted((a, b) => (hash('sha256', a) < hash('sha256', b) ? -1 : 1))
  .slice(0, mutantCount);

const parts: Readonly<Record<string, Part>> = {
  failure: { nodes: { 'votes-twice': '--mutant votes-twice' }, isValid: bothExitWith(failed) },
  pass: { nodes: { reference: 'examples/class/reference' }, isValid: bothExitWith(passed) },
  python: { nodes: { python: 'examples/python' }, isValid: bothExitWith(passed) },
  mutants: {
    nodes: Object.fromEntries(sampledMutants.map((name) => [name, `--mutant ${name}`])),
    isValid: ({ base, head }) =>
      head.exitCode === failed || (base.exitCode !== failed && head.exitCode === passed),
  },
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    base: { type: 'string', default: '29c089b1' },
    parts: { type: 'string', default: 'failure,pass,mutants' },
    rounds: { type: 'string', default: '1' },
  },
});
const rounds = countOf('ROUNDS', values.rounds);
const selected = values.parts.split(',').map((name) => {
  const part = parts[name];
  if (part !== undefined) return { name, ...part };
  process.stderr.write(`There is no part "${name}". Choose from ${Object.keys(parts).join(', ')}.\n`);
  return process.exit(64);
});
const flags = positionals.map(shellWord).join(' ');
const verify = (node: string): string => `./raft-lab verify ${node} ${flags} --out "$OUT"`;

const comparison = new Comparison(values.base);
// The first call bundles the reference node and builds its images.
comparison.time('warm-up', './raft-lab test --nodes 3 --time 8 --out "$OUT"');
for (const { name, nodes, isValid } of selected) {
  const pairs = Array.from({ length: rounds }).flatMap(() =>
    Object.entries(nodes).map(([label, node]) => comparison.time(label, verify(node))),
  );
  printMedians(name, pairs);
  if (pairs.every(isValid)) continue;
  print(`${name}: a verdict is wrong. See the exit codes above.`);
  process.exitCode = 1;
}
