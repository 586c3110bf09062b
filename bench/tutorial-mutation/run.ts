/** `make bench-tutorial-mutation`: counts the mutants that the checkpoints kill. See README.md in this folder. */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { readSteps } from '../../lab/teach/tutorial/steps.ts';
import type { Unmet } from '../../lab/teach/tutorial/testing/first-unmet.ts';
import { print } from '../support/commits.ts';
import { applyEdit } from '../mutation/edit.ts';
import { withLabels } from '../mutation/labels.ts';
import { halves } from '../mutation/mutants.ts';
import { home, machine, refuse, run, writeResults } from '../support/session.ts';
import { mutatedLabs, type StepMutant } from './mutants.ts';
import { checkLab, describeInLab, methodAt } from './trial.ts';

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

const searches = !values['no-search'];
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

/** Returns 0 if the mutated method has the marked line, n if it is the nth lead, and otherwise -1. */
function distanceTo(mutant: StepMutant, text: string, { line, leadLines = [] }: Unmet): number {
  const faulty = methodAt(text, mutant.line);
  return [line, ...leadLines].findIndex((at) => at !== undefined && methodAt(text, at) === faulty);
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
  if (values.list) for (const mutant of mutants) print(describeInLab(lab, mutant));
  if (values.list || mutants.length === 0) continue;
  const control = await checkLab(steps, lab, lab.source, { searches });
  if (control !== undefined)
    throw new Error(`the solution of step ${lab.end.id} fails ${control.check}: ${control.seen}`);
  for (const mutant of mutants) {
    const source = applyEdit(lab.source, mutant);
    const killedBy = await checkLab(steps, lab, source, { first: mutant.step, searches });
    trials.push({
      mutant: describeInLab(lab, mutant),
      line: mutant.line,
      isAtOwnStep: killedBy?.step === mutant.step.id,
      distance: killedBy === undefined ? -1 : distanceTo(mutant, source, killedBy),
      killedBy: killedBy && { ...killedBy, screen: undefined },
    });
    print(`${describeInLab(lab, mutant)}\t${killedBy ? `${killedBy.step} ${killedBy.check}` : 'SURVIVED'}`);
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
    withRecording: kills.filter(({ killedBy }) => killedBy?.leadLines !== undefined).length,
    inMarkedMethod: kills.filter(({ distance }) => distance === 0).length,
    inFirstLead: kills.filter(({ distance }) => distance === 1).length,
    inOtherLead: kills.filter(({ distance }) => distance > 1).length,
  };
  const commit = run('git', ['describe', '--always', '--dirty', '--exclude=*']).trim();
  writeResults(join(values.out, `${half}.json`), { commit, machine, ...totals, trials });
  print(JSON.stringify(totals));
}
