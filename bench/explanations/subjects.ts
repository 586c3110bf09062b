/** The mutants whose failures are scored, and how each is run. */
import { readSteps, type TutorialStep } from '../../lab/teach/tutorial/steps.ts';
import { applyEdit } from '../mutation/edit.ts';
import { describeMutant, mutantsOf, type Mutant } from '../mutation/mutants.ts';
import { TrialRunner } from '../mutation/trial-runner.ts';
import { home } from '../support/session.ts';
import { readScreen, type Explanation } from './explanation.ts';
import { mutatedLabs, type Lab, type StepMutant } from './student-mutants.ts';
import { checkLab, describeInLab, methodAt } from './student-trial.ts';

/** `no verdict`: the trial crashed, or used up its time. */
export type Outcome = Explanation | 'survived' | 'no verdict';

export interface Candidate extends Pick<Mutant, 'id' | 'half'> {
  readonly description: string;
  run(): Promise<Outcome>;
}

export function referenceMutants(): Candidate[] {
  const runner = new TrialRunner(home, 'reference', 0);
  return mutantsOf('reference').map((mutant) => ({
    ...mutant,
    description: `${mutant.id} ${describeMutant(mutant)}`,
    async run() {
      const { status, stdout } = await runner.runScript(mutant, ['bench/explanations/reference-trial.ts']);
      return status === 0 ? ((JSON.parse(stdout) as Explanation | null) ?? 'survived') : 'no verdict';
    },
  }));
}

/** @param node a folder as for `mutatedLabs`; by default the tutorial's solution */
export async function studentMutants(node: string | undefined): Promise<Candidate[]> {
  const steps = await readSteps();
  return (await mutatedLabs(steps, node)).flatMap((lab) =>
    lab.mutants.map((mutant) => ({
      ...mutant,
      description: describeInLab(lab, mutant),
      run: () => explain(steps, lab, mutant),
    })),
  );
}

async function explain(steps: readonly TutorialStep[], lab: Lab, mutant: StepMutant): Promise<Outcome> {
  const source = applyEdit(lab.source, mutant);
  const unmet = await checkLab(steps, lab, source, mutant.step);
  if (unmet === undefined) return 'survived';
  const { step, check, screen, seconds, line, leadLines = [] } = unmet;
  if (screen === undefined) return 'no verdict';
  const later = steps.slice(steps.findIndex(({ id }) => id === step) + 1);
  const marked = [line, ...leadLines].filter((at) => at !== undefined);
  return {
    step,
    check,
    seconds,
    ...readScreen(screen),
    linksLaterStep: later.some(({ link }) => screen.links.some(([, text]) => text === link)),
    markedMethods: [...new Set(marked.map((at) => methodAt(source, at)))],
    faultyMethod: methodAt(source, mutant.line),
  };
}
