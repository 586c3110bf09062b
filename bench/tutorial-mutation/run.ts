/** `make bench-tutorial-mutation`: counts the mutants that the checkpoints kill. See README.md in this folder. */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { functionAt, sourcesOf } from '../../lab/sim/incarnation/source-lines.ts';
import { readSteps } from '../../lab/tutorial/steps.ts';
import { firstUnmet, type Unmet } from '../../lab/tutorial/testing/first-unmet.ts';
import { threadGuest } from '../../lab/web/runtime/testing/thread-guest.ts';
import { print } from '../commits.ts';
import { applyEdit } from '../mutation/edit.ts';
import { withLabels } from '../mutation/labels.ts';
import { halves } from '../mutation/mutants.ts';
import { home, machine, run, writeResults } from '../session.ts';
import { mutatedLabs, type Lab, type StepMutant } from './mutants.ts';

const { values } = parseArgs({
  options: {
    half: { type: 'string', default: 'development' },
    ids: { type: 'string' },
    labels: { type: 'string' },
    node: { type: 'string' },
    list: { type: 'boolean', default: false },
    'no-search': { type: 'boolean', default: false },
    out: { type: 'string', default: join(home, 'store/bench/tutorial-mutation') },
  },
});

function refuse(message: string): never {
  process.stderr.write(`${message}\n`);
  return process.exit(64);
}

const half =
  halves.find((name) => name === values.half) ??
  refuse(`HALF takes ${halves.join(' or ')}, but has "${values.half}".`);
const steps = await readSteps();
const labs = await mutatedLabs(steps, values.node);
if (labs.length === 0)
  refuse(
    `--node takes a folder with files such as 1.4.ts, but ${values.node} has none for the end of a lab.`,
  );
const inHalf = labs.flatMap(({ mutants }) => mutants).filter((mutant) => mutant.half === half);

/** Without labels, the whole half runs. */
function chosenMutants(): StepMutant[] {
  if (values.ids !== undefined)
    return values.ids
      .split(',')
      .map((id) => inHalf.find((mutant) => mutant.id === id) ?? refuse(`This HALF has no mutant "${id}".`));
  const hasOwnLabels = half === 'held-out' && values.node === undefined;
  const { labels = hasOwnLabels ? 'bench/tutorial-mutation/held-out.tsv' : undefined } = values;
  if (values.list || labels === undefined) return inHalf;
  const { mutants } = withLabels(inHalf, labels);
  if (mutants.length < inHalf.length) print(`${inHalf.length - mutants.length} mutants have no label`);
  return mutants.filter(({ isHarmful }) => isHarmful);
}

/** Shows the mutated line, with the change in brackets. */
function describe({ source }: Lab, mutant: StepMutant): string {
  const { id, step, scope, operator, original, replacement, line } = mutant;
  const sign = replacement.endsWith('false') ? 'false' : 'true';
  const marked = `[${original} → ${operator === 'drop-guard' ? sign : replacement}]`;
  const text = applyEdit(source, { ...mutant, replacement: marked }).split('\n')[line - 1] ?? '';
  return `${id} ${step.id} ${scope || 'constructor'}: ${text.trim()}`;
}

function check({ end }: Lab, source: string, first = end): Promise<Unmet | undefined> {
  const soFar = steps.slice(0, steps.indexOf(end) + 1);
  const labEnd = values['no-search'] ? undefined : end;
  return firstUnmet(threadGuest(source), [...new Set([first, ...soFar])], labEnd, { findsLines: true });
}

/** Returns 0 if the mutated method has the marked line, n if it last wrote the nth marked value, and otherwise -1. */
function distanceTo(mutant: StepMutant, text: string, { line, valueLines = [] }: Unmet): number {
  const sources = sourcesOf([{ path: 'raft.ts', text }]);
  const methodAt = (at: number): string =>
    functionAt(sources, { file: 'raft.ts', line: at })?.name ?? 'constructor';
  return [line, ...valueLines].findIndex((at) => at !== undefined && methodAt(at) === methodAt(mutant.line));
}

const chosen = new Set(chosenMutants().map(({ id }) => id));
const trials: {
  mutant: string;
  line: number;
  isAtOwnStep: boolean;
  distance: number;
  killedBy: Unmet | undefined;
}[] = [];
for (const lab of labs) {
  const mutants = lab.mutants.filter(({ id }) => chosen.has(id)).toSorted((a, b) => a.start - b.start);
  if (values.list) for (const mutant of mutants) print(describe(lab, mutant));
  if (values.list || mutants.length === 0) continue;
  const control = await check(lab, lab.source);
  if (control !== undefined)
    throw new Error(`the solution of step ${lab.end.id} fails ${control.check}: ${control.seen}`);
  for (const mutant of mutants) {
    const source = applyEdit(lab.source, mutant);
    const killedBy = await check(lab, source, mutant.step);
    trials.push({
      mutant: describe(lab, mutant),
      line: mutant.line,
      isAtOwnStep: killedBy?.step === mutant.step.id,
      distance: killedBy === undefined ? -1 : distanceTo(mutant, source, killedBy),
      killedBy,
    });
    print(`${describe(lab, mutant)}\t${killedBy ? `${killedBy.step} ${killedBy.check}` : 'SURVIVED'}`);
  }
}
if (!values.list) {
  const kills = trials.filter(({ killedBy }) => killedBy !== undefined);
  const bySearch = kills.filter(({ killedBy }) => killedBy?.check === 'search').length;
  const atOwnStep = kills.filter(({ isAtOwnStep, killedBy }) => isAtOwnStep && killedBy?.check !== 'search');
  const withLine = kills.filter(({ killedBy }) => killedBy?.line !== undefined).length;
  const totals = {
    mutants: trials.length,
    killed: kills.length,
    atOwnStep: atOwnStep.length,
    bySearch,
    withLine,
    withRecording: kills.filter(({ killedBy }) => killedBy?.valueLines !== undefined).length,
    inMarkedMethod: kills.filter(({ distance }) => distance === 0).length,
    behindFirstValue: kills.filter(({ distance }) => distance === 1).length,
    behindOtherValue: kills.filter(({ distance }) => distance > 1).length,
  };
  const commit = run('git', ['describe', '--always', '--dirty', '--exclude=*']).trim();
  writeResults(join(values.out, `${half}.json`), { commit, machine, ...totals, trials });
  print(JSON.stringify(totals));
}
