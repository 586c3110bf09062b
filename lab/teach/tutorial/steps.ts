/** Reads the steps of the tutorial and their checkpoints from `steps.yaml`. */
import { join, parse } from 'node:path';
import { propertyNames } from '../../check/verdict.ts';
import { catalogue } from '../../conformance/api/catalogue.ts';
import { knownCases } from '../../conformance/cases/all-cases.ts';
import { features } from '../../formats/plan/features.ts';
import { planShapeSchema } from '../../formats/plan/generate/plan-shape.ts';
import { documentMebibytesMax, LocatedDocument } from '../../formats/plan/located-document.ts';
import { judgedPlan, propertySchema, readSelectedPlan } from '../stages/judged-plan.ts';
import type { Selection } from '../stages/selection.ts';
import { anchorOf } from '../../support/anchor.ts';
import { FileError } from '../../support/file-error.ts';
import { usage } from '../../support/lab-error.ts';
import { readText } from '../../support/read-text.ts';
import * as z from 'zod';
import { requireAlone } from '../../support/require-alone.ts';

function namesOf<T extends { readonly name: string }>(known: readonly T[], noun: string) {
  const element = z.string().transform((text, context): T => {
    const found = known.find(({ name }) => name === text);
    if (found === undefined) context.addIssue({ code: 'custom', message: `there is no ${noun} "${text}"` });
    return found ?? z.NEVER;
  });
  return z.array(element).default([]);
}

const stepSchema = z.strictObject({
  title: z.string().min(1),
  api: namesOf(catalogue, 'API check'),
  cases: namesOf(knownCases, 'test case'),
  /** Test cases of what this step teaches that need later steps to run. Their failures link here. */
  checkedLater: namesOf(knownCases, 'test case'),
  /** A plan of the default rubric. */
  plan: z.string().optional(),
  judgedBy: z.array(propertySchema).default([...propertyNames]),
  /** The seeds that are searched in virtual time when the step ends a lab. */
  search: planShapeSchema
    .extend({ seeds: z.int().min(1), judgedBy: z.array(propertySchema) })
    .transform(({ seeds, ...shape }) => ({ seeds, shape }))
    .optional(),
  /** A node that does not list these features has not started the step. */
  needs: z.array(z.enum(features)).default([]),
  /** Whether the tutorial is complete without the step, if the node has not started it. */
  optional: z.boolean().default(false),
});

const tutorialSchema = z.strictObject({
  labs: z.array(z.strictObject({ title: z.string(), page: z.string(), steps: z.array(stepSchema).min(1) })),
});

export interface TutorialStep extends Readonly<z.infer<typeof stepSchema>> {
  /** The step's number, such as `2.3`. */
  readonly id: string;
  readonly lab: number;
  /** The step's section, relative to the lab's folder. */
  readonly link: string;
  /** Whether the lab has no required step after this one. */
  readonly endsLab: boolean;
}

export async function readSteps(file = join(import.meta.dirname, 'steps.yaml')): Promise<TutorialStep[]> {
  return parseSteps(await readText(file, 'the steps of the tutorial', documentMebibytesMax), file);
}

export function parseSteps(text: string, file: string): TutorialStep[] {
  const parsed = new LocatedDocument(text).parse(tutorialSchema);
  if ('problems' in parsed)
    throw new FileError(file, parsed.problems, 'The fields are described in lab/teach/tutorial/steps.ts.');
  return parsed.data.labs.flatMap(({ page, steps }, labAt) =>
    steps.map((step, at) => {
      const id = `${labAt + 1}.${at + 1}`;
      const link = `docs/learn/${page}#${anchorOf(`Step ${id}: ${step.title}`)}`;
      return {
        ...step,
        id,
        lab: labAt + 1,
        link,
        endsLab: steps.slice(at + 1).every(({ optional }) => optional),
      };
    }),
  );
}

export function needsOf({ cases, needs }: TutorialStep): Selection['needs'] {
  return cases.length > 0 ? [...needs, 'rpc'] : needs;
}

/** Returns the tests of a step's checkpoint. */
export async function stepSelection(step: TutorialStep): Promise<Selection> {
  const { api, cases, plan: file, judgedBy } = step;
  const selection = { api, cases, needs: needsOf(step), plans: [] };
  if (file === undefined) return selection;
  const plan = await readSelectedPlan(join(import.meta.dirname, '../grade/rubric/default', file));
  const { name } = parse(file);
  return {
    ...selection,
    plans: [{ plan: judgedPlan({ ...plan, seed: 1 }, judgedBy), name: `step-${name}`, checkName: name }],
  };
}

/** Returns the steps that a list such as `1,2.3` names, in the order of the tutorial. */
export function stepsNamed(list: string, steps: readonly TutorialStep[]): TutorialStep[] {
  const names = list.split(',').map((name) => name.trim());
  const unknown = names.find((name) => !steps.some(({ id, lab }) => name === id || name === `${lab}`));
  if (unknown !== undefined) {
    const ranges = [...Map.groupBy(steps, ({ lab }) => lab)].map(
      ([lab, { length }]) => `${lab}.1 to ${lab}.${length}`,
    );
    throw usage(
      `Unknown step "${unknown}". --step takes the number of a lab, or a step: ${ranges.join(', ')}.`,
    );
  }
  return steps.filter(({ id, lab }) => names.includes(id) || names.includes(`${lab}`));
}

/**
 * Resolves the value of `--waive`.
 * @throws LabError `usage` if no step has a test case with one of the names
 */
export function waiversNamed(list: string, steps: readonly TutorialStep[]): string[] {
  requireAlone('--waive', list, ['none']);
  const names = list === 'none' ? [] : list.split(',').map((each) => each.trim());
  const known = new Set(steps.flatMap(({ cases }) => cases.map(({ name }) => name)));
  const unknown = names.find((name) => !known.has(name));
  if (unknown === undefined) return names;
  throw usage(
    `The tutorial has no test case "${unknown}". --waive takes the name that verify offers after "to go on", or "none".`,
  );
}
