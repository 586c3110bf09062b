/** A rubric as plain data: parts, in the order in which they build on each other, and their items. */
import { hash } from 'node:crypto';
import * as z from 'zod';
import { contractSections, features } from '../../conformance/api/doctor.ts';
import { formerSections } from '../../support/former-names.ts';
import { messageOf } from '../../support/lab-error.ts';
import { planSchema } from '../../formats/plan/plan.ts';
import { selectCases } from '../../conformance/cases/all-cases.ts';
import { propertyNames } from '../../check/verdict.ts';
import { linearizableWrites } from '../score/linearizable-writes.ts';

const name = z
  .string()
  .regex(
    /^(?=.*[a-z])[a-z0-9][a-z0-9-]{0,39}$/,
    'a name is 1-40 characters of a-z 0-9 -, with a letter among them, and does not begin with -',
  );
const needs = z.array(z.enum(features)).default([]);
const seedMax = 2 ** 32 - 1;
const seed = z.int().min(0).max(seedMax);
const judgedNames = [...propertyNames, linearizableWrites];
const property = z.string().refine((text) => judgedNames.includes(text), {
  error: `a property is one of ${judgedNames.join(', ')}`,
});
const section = z
  .string()
  .transform((text) => formerSections.get(text) ?? text)
  .refine((text) => contractSections.includes(text), {
    error: `a section of the contract with checks is one of ${contractSections.join(', ')}`,
  });

/** As `raft-lab rules --only` takes them. */
const rules = z
  .string({ error: "a section of the paper stands in quotes, such as '5.4'" })
  .superRefine((text, context) => {
    try {
      selectCases(text);
    } catch (error) {
      context.addIssue({ code: 'custom', message: messageOf(error) });
    }
  });

const fileItemSchema = z
  .strictObject({
    name,
    points: z.number().positive().max(1_000),
    /** The expected behaviour, for the student. */
    says: z.string().min(1),
    /** Features that a node must list for this item, beside those of its part. */
    needs,
    /** A plan file (docs/plan.md), relative to the rubric. Its run must pass with every seed. */
    plan: z.string().min(1).optional(),
    seeds: z.array(seed).min(1).max(100).optional(),
    /**
     * Sections of docs/contract.md in which the doctor must find nothing wrong; `rest` for those that no
     * other item names.
     */
    contract: z
      .union([z.literal('rest'), z.array(section).min(1)], {
        error: 'takes rest, or a list of sections of docs/contract.md',
      })
      .optional(),
    /**
     * Rules of Raft, sections of the paper, or questions, none of which a node may break (docs/rules.md). With a
     * plan beside them, nodes that cannot be asked run that.
     */
    rules: z.array(rules).min(1).optional(),
  })
  .superRefine((item, context) => {
    const kinds = [item.rules ?? item.plan, item.contract].filter((kind) => kind !== undefined);
    if (kinds.length !== 1)
      context.addIssue({
        code: 'custom',
        message: 'an item has either a plan, or rules, or sections of the contract',
      });
    if (item.plan !== undefined && item.seeds === undefined)
      context.addIssue({ code: 'custom', message: 'a plan needs seeds, such as seeds: [1]' });
  });

/** Jobs, folders and gradebooks are named after parts and items. */
function requireDifferentNames(
  named: readonly { readonly name: string }[],
  context: Pick<z.RefinementCtx, 'addIssue'>,
): void {
  const names = named.map((one) => one.name);
  names.forEach((again, at) => {
    if (names.indexOf(again) < at)
      context.addIssue({ code: 'custom', path: [at, 'name'], message: `"${again}" is there twice` });
  });
}

const filePartSchema = z.strictObject({
  name,
  says: z.string().min(1),
  /** Features that a node must list for this part. */
  needs,
  /** The properties that cost points here, all of them by default. Others are remarked only. */
  judgedBy: z
    .array(property)
    .min(1)
    .default([...propertyNames]),
  items: z.array(fileItemSchema).min(1).superRefine(requireDifferentNames),
});

export const rubricFileSchema = z.strictObject({
  version: z.literal(1),
  title: z.string().min(1).max(200),
  /** How long a submission may take to build; an image may take twice as long. */
  buildSeconds: z.int().min(1).max(3_600).default(300),
  parts: z.array(filePartSchema).min(1).superRefine(requireDifferentNames),
});
export type RubricFile = z.infer<typeof rubricFileSchema>;

const texts = z.array(z.string()).readonly();
const aboutItem = { name: z.string(), points: z.number(), says: z.string() };

const planItemSchema = z.strictObject({
  kind: z.literal('plan'),
  ...aboutItem,
  needs: texts,
  /** Whole, but for the seed: each run has one of `seeds`. */
  plan: planSchema,
  seeds: z.array(z.number()).readonly(),
});
export type PlanItem = z.infer<typeof planItemSchema>;

const rulesItemSchema = z.strictObject({
  kind: z.literal('rules'),
  ...aboutItem,
  needs: texts,
  /** By their names. */
  questions: texts,
  /** The item's `rules` as the rubric's file has them. Journals of earlier versions lack them. */
  selectors: texts.exactOptional(),
  /** For nodes that cannot be asked. */
  otherwise: planItemSchema.exactOptional(),
});
export type RulesItem = z.infer<typeof rulesItemSchema>;

/** `sections` are those of docs/contract.md. */
const contractItemSchema = z.strictObject({ kind: z.literal('contract'), ...aboutItem, sections: texts });
const itemSchema = z.discriminatedUnion('kind', [contractItemSchema, planItemSchema, rulesItemSchema]);
export type Item = z.infer<typeof itemSchema>;

const partSchema = z.strictObject({
  name: z.string(),
  says: z.string(),
  /** Features without which a node can show nothing in this part. */
  needs: texts,
  judgedBy: texts,
  items: z.array(itemSchema).readonly(),
});
export type Part = z.infer<typeof partSchema>;

/** A rubric as it was read, with its plans. A journal keeps it. */
export const rubricSchema = z.strictObject({
  title: z.string(),
  buildSeconds: z.number(),
  /** A digest of the rubric and its plans: another rubric gives other grades. */
  digest: z.string(),
  parts: z.array(partSchema).readonly(),
});
export type Rubric = z.infer<typeof rubricSchema>;

const digestLength = 16;

/** The digest covers what is tested and what it is worth, not the names by which the cases were selected. */
export function withDigest({ title, buildSeconds, parts }: Omit<Rubric, 'digest'>): Rubric {
  const rubric = { title, buildSeconds, parts };
  const text = JSON.stringify(rubric, (key, value: unknown) => (key === 'selectors' ? undefined : value));
  return { ...rubric, digest: hash('sha256', text).slice(0, digestLength) };
}

/** Whether a part has the default `judgedBy`, of any version of the lab. No other list has a reason to name `lab`. */
export function judgesByAll(judgedBy: readonly string[]): boolean {
  return judgedBy.includes('lab');
}

/** All questions that a node is asked, by their names. */
export function questionsOf({ parts }: Pick<Rubric, 'parts'>): readonly string[] {
  const named = parts.flatMap(({ items }) =>
    items.flatMap((item) => (item.kind === 'rules' ? item.questions : [])),
  );
  return [...new Set(named)].sort();
}

export function pointsOf(items: readonly { readonly points: number }[]): number {
  return items.reduce((sum, { points }) => sum + points, 0);
}

export function rubricPoints({ parts }: Rubric): number {
  return pointsOf(parts.flatMap(({ items }) => items));
}
