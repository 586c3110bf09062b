/**
 * The schemas of a grading rubric. A rubric is a list of parts (such as elections or snapshots), each of
 * which builds on the previous ones. A part is a list of items, each worth some points.
 */
import { hash } from 'node:crypto';
import * as z from 'zod';
import { contractSections, features } from '../../conformance/api/doctor.ts';
import { formerSections } from '../../support/former-names.ts';
import { messageOf } from '../../support/lab-error.ts';
import { planSchema } from '../../formats/plan/plan.ts';
import { selectCases } from '../../conformance/cases/all-cases.ts';
import { courseParts } from '../../conformance/harness/test-case.ts';
import { severities } from '../../check/rules/impacts.ts';
import { propertyNames } from '../../check/verdict.ts';
import { propertySchema } from '../../stages/selection/selected-plan.ts';

const name = z
  .string()
  .regex(
    /^(?=.*[a-z])[a-z0-9][a-z0-9-]{0,39}$/,
    'a name must have 1-40 characters of a-z 0-9 -, contain a letter, and not start with -',
  );
const needs = z.array(z.enum(features)).default([]);
const seedMax = 2 ** 32 - 1;
const seed = z.int().min(0).max(seedMax);
const section = z
  .string()
  .transform((text) => formerSections.get(text) ?? text)
  .refine((text) => contractSections.includes(text), {
    error: `must be one of the contract sections ${contractSections.join(', ')}`,
  });

/** A selector of test cases, in the syntax of `raft-lab verify --only`. */
const rules = z
  // A number is accepted here, so that the error is not lost in the union with `rest`.
  .union([z.string(), z.number()])
  .superRefine((text, context) => {
    try {
      if (typeof text === 'number') throw new Error("a section of the paper must be quoted, such as '5.4'");
      selectCases(text);
    } catch (error) {
      context.addIssue({ code: 'custom', message: messageOf(error) });
    }
  });

/** The points that one bug costs, by its severity. */
const deductionsSchema = z
  .record(z.enum(severities), z.number().min(0).max(1_000))
  .refine(({ data, progress, harmless }) => data >= progress && progress >= harmless, {
    error: 'a worse bug must not cost less: data ≥ progress ≥ harmless',
  });
export type Deductions = z.infer<typeof deductionsSchema>;

const descriptionFields = {
  /** The expected behaviour, shown to the student. */
  description: z.string().min(1).optional(),
  /**
   * The former name of `description`. A rubric file can use either name, but journals and digests always use
   * `says`.
   */
  says: z.string().min(1).optional(),
};

function requireOneDescription(
  { description, says }: z.infer<z.ZodObject<typeof descriptionFields>>,
  context: Pick<z.RefinementCtx, 'addIssue'>,
): void {
  if (description === undefined && says === undefined)
    context.addIssue({ code: 'custom', message: 'needs a description of the expected behaviour' });
  if (description !== undefined && says !== undefined)
    context.addIssue({
      code: 'custom',
      path: ['says'],
      message: 'is the former name of description; remove it',
    });
}

const fileItemSchema = z
  .strictObject({
    name,
    points: z.number().positive().max(1_000),
    ...descriptionFields,
    /** Features that a node must list in its status to be graded on this item, in addition to the part's. */
    needs,
    /** A plan file (docs/plan.md), relative to the rubric. Its run must pass with every seed. */
    plan: z.string().min(1).optional(),
    seeds: z.array(seed).min(1).max(100).optional(),
    /**
     * Sections of docs/contract.md. The node must pass all checks of the stage `api` for these sections.
     * `rest` means the sections that no other item names.
     */
    contract: z
      .union([z.literal('rest'), z.array(section).min(1)], {
        error: 'must be rest, or a list of sections of docs/contract.md',
      })
      .optional(),
    /**
     * The conformance tests that the node must pass, selected by Raft rule, by section of the Raft paper, or
     * by test case name (docs/rules.md). If the item also has a plan, nodes without the `rpc` feature run the
     * plan instead. `rest` means the test cases that the part covers and none of its other items selects.
     */
    rules: z
      .union([z.literal('rest'), z.array(rules).min(1)], {
        error: 'must be rest, or a list of rules, sections or test cases',
      })
      .optional(),
  })
  .superRefine((item, context) => {
    requireOneDescription(item, context);
    const kinds = [item.rules ?? item.plan, item.contract].filter((kind) => kind !== undefined);
    if (kinds.length !== 1)
      context.addIssue({
        code: 'custom',
        message: 'an item needs either a plan, or rules, or sections of the contract',
      });
    if (item.plan !== undefined && item.seeds === undefined)
      context.addIssue({ code: 'custom', message: 'a plan needs seeds, such as seeds: [1]' });
  });

/** Names must be unique, because jobs, folders and gradebook columns are named after parts and items. */
function requireDifferentNames(
  named: readonly { readonly name: string }[],
  context: Pick<z.RefinementCtx, 'addIssue'>,
): void {
  const names = named.map((element) => element.name);
  names.forEach((duplicate, at) => {
    if (names.indexOf(duplicate) < at)
      context.addIssue({ code: 'custom', path: [at, 'name'], message: `"${duplicate}" is used twice` });
  });
}

const filePartSchema = z
  .strictObject({
    name,
    ...descriptionFields,
    /** Features that a node must list in its status to be graded on this part of the rubric. */
    needs,
    /**
     * The properties whose violation costs points in this part of the rubric; all of them by default.
     * Violations of other properties are reported, but cost no points.
     */
    judgedBy: z
      .array(propertySchema)
      .min(1)
      .default([...propertyNames]),
    /** The parts of the course whose test cases the items select from, unless an earlier part covers them. */
    covers: z.array(z.enum(courseParts)).min(1).optional(),
    /** Test cases that need one of these are not covered. */
    without: z.array(z.enum(['writes', 'disk-faults', ...features])).optional(),
    items: z.array(fileItemSchema).min(1).superRefine(requireDifferentNames),
  })
  .superRefine((part, context) => {
    requireOneDescription(part, context);
    const rests = part.items.filter((item) => item.rules === 'rest').length;
    if (part.covers === undefined && (rests > 0 || part.without !== undefined))
      context.addIssue({
        code: 'custom',
        message: '"rules: rest" and "without" need the field covers, such as covers: [election]',
      });
    if (part.covers !== undefined && rests !== 1)
      context.addIssue({
        code: 'custom',
        path: ['covers'],
        message: 'needs exactly one item with "rules: rest", so that no test case is left out',
      });
  });

export const rubricFileSchema = z.strictObject({
  version: z.literal(1),
  title: z.string().min(1).max(200),
  /** The time limit for building a submission. Building a container image is allowed twice this time. */
  buildSeconds: z.int().min(1).max(3_600).default(300),
  /** Without deductions, a failed item loses all its points. */
  deductions: deductionsSchema.optional(),
  parts: z.array(filePartSchema).min(1).superRefine(requireDifferentNames),
});
export type RubricFile = z.infer<typeof rubricFileSchema>;

const texts = z.array(z.string()).readonly();
const aboutItem = { name: z.string(), points: z.number(), says: z.string() };

const planItemSchema = z.strictObject({
  kind: z.literal('plan'),
  ...aboutItem,
  needs: texts,
  /** The complete plan. Each run replaces its seed with one of `seeds`. */
  plan: planSchema,
  seeds: z.array(z.number()).readonly(),
});
export type PlanItem = z.infer<typeof planItemSchema>;

const rulesItemSchema = z.strictObject({
  kind: z.literal('rules'),
  ...aboutItem,
  needs: texts,
  /** The names of the test cases. */
  questions: texts,
  /** The item's `rules` field as written in the rubric file. Missing in the journals of earlier releases. */
  selectors: texts.exactOptional(),
  /** If the part has `covers`: the other fields of the rubric file on which the item's test cases depend. */
  scope: z.string().exactOptional(),
  /** Set if the rubric has `deductions`. */
  isWeighted: z.literal(true).exactOptional(),
  /** The fallback plan for nodes without the `rpc` feature. */
  otherwise: planItemSchema.exactOptional(),
});
export type RulesItem = z.infer<typeof rulesItemSchema>;

/** `sections` refers to sections of docs/contract.md. */
const contractItemSchema = z.strictObject({ kind: z.literal('contract'), ...aboutItem, sections: texts });
const itemSchema = z.discriminatedUnion('kind', [contractItemSchema, planItemSchema, rulesItemSchema]);
export type Item = z.infer<typeof itemSchema>;

const partSchema = z.strictObject({
  name: z.string(),
  says: z.string(),
  /** Features that a node must list in its status to earn points in this part of the rubric. */
  needs: texts,
  judgedBy: texts,
  items: z.array(itemSchema).readonly(),
});
export type Part = z.infer<typeof partSchema>;

/** A loaded rubric with its plans inlined, as stored in the journal. */
export const rubricSchema = z.strictObject({
  title: z.string(),
  buildSeconds: z.number(),
  deductions: deductionsSchema.exactOptional(),
  /** A digest of the rubric and its plans. It is stored in the journal. */
  digest: z.string(),
  parts: z.array(partSchema).readonly(),
});
export type Rubric = z.infer<typeof rubricSchema>;

const digestLength = 16;
const selectionKeys = ['selectors', 'scope'];

/**
 * Returns the rubric with its digest. The digest covers the descriptions, tests and points. It omits
 * `selectionKeys`, so two ways of selecting the same test cases give the same digest.
 */
export function withDigest({ title, buildSeconds, deductions, parts }: Omit<Rubric, 'digest'>): Rubric {
  const rubric = { title, buildSeconds, ...(deductions && { deductions }), parts };
  const text = JSON.stringify(rubric, (key, value: unknown) =>
    selectionKeys.includes(key) ? undefined : value,
  );
  return { ...rubric, digest: hash('sha256', text).slice(0, digestLength) };
}

/** Returns whether two rubrics have the same tests and points. Their titles and descriptions may differ. */
export function haveSameScoring(first: Rubric, second: Rubric): boolean {
  const ignoredKeys = ['title', 'says', 'digest', ...selectionKeys];
  const scoring = (rubric: Rubric): string =>
    JSON.stringify(rubric, (key, value: unknown) => (ignoredKeys.includes(key) ? undefined : value));
  return scoring(first) === scoring(second);
}

/** Returns the sorted names of all test cases in the rubric. */
export function caseNamesOf({ parts }: Pick<Rubric, 'parts'>): readonly string[] {
  const named = parts.flatMap(({ items }) =>
    items.flatMap((item) => (item.kind === 'rules' ? item.questions : [])),
  );
  return [...new Set(named)].sort();
}

/**
 * Returns `part-item`, for the name of a file or folder. If the hyphens in the names would give another item
 * the same result, returns `part.item`.
 */
export function itemFileName(parts: readonly Part[], part: string, item: string): string {
  const all = parts.flatMap(({ name, items }) => items.map((each) => `${name}-${each.name}`));
  const hyphenated = `${part}-${item}`;
  return all.indexOf(hyphenated) === all.lastIndexOf(hyphenated) ? hyphenated : `${part}.${item}`;
}

export function pointsOf(items: readonly { readonly points: number }[]): number {
  return items.reduce((sum, { points }) => sum + points, 0);
}

export function rubricPoints({ parts }: Rubric): number {
  return pointsOf(parts.flatMap(({ items }) => items));
}
