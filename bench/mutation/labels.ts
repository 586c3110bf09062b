/** Reads `labels/`, whose files also fix the sample: a mutant without a label never runs. */
import { mutantsOf, readSource, type Half, type Mutant, type Subject } from './mutants.ts';

export interface LabelledMutant extends Mutant {
  readonly isHarmful: boolean;
  readonly reason: string;
}

/** @returns as `obsolete` the labelled ids whose code has changed */
export function labelledMutants(
  subject: Subject,
  half: Half,
): { mutants: LabelledMutant[]; obsolete: string[] } {
  return withLabels(mutantsOf(subject), `bench/mutation/labels/${subject}-${half}.tsv`);
}

export function withLabels<M extends Mutant>(
  all: readonly M[],
  file: string,
): { mutants: (M & LabelledMutant)[]; obsolete: string[] } {
  const generated = new Map(all.map((mutant) => [mutant.id, mutant]));
  const mutants: (M & LabelledMutant)[] = [];
  const obsolete: string[] = [];
  for (const line of readSource(file).trimEnd().split('\n')) {
    const [id = '', label, reason] = line.split('\t');
    if (reason === undefined || (label !== 'harmful' && label !== 'harmless'))
      throw new Error(
        `${file}: expected an id, harmful or harmless, and a reason, separated by tabs: ${line}`,
      );
    const mutant = generated.get(id);
    if (mutant === undefined) obsolete.push(id);
    else mutants.push({ ...mutant, isHarmful: label === 'harmful', reason });
  }
  return { mutants, obsolete };
}
