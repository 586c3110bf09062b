/** The schema of a rubric's YAML file (docs/reference/grading.md). */
import { errorsOfForm, fieldsWithoutCaps } from '../../../formats/migrate/rubric-without-caps.ts';
import * as z from 'zod';
import { contractSections } from '../../../conformance/api/catalogue.ts';
import { features } from '../../../formats/plan/features.ts';
import { topics, isServiceTopic, serviceTopics } from '../../../scenario/topics.ts';
import { formerSections, migrateDescription } from '../../../formats/migrate/names.ts';
import { messageOf } from '../../../support/lab-error.ts';
import { selectCases } from '../../../conformance/cases/all-cases.ts';
import { courseParts } from '../../../conformance/harness/test-case.ts';
import { severities } from '../../../check/rules/impacts.ts';
import { propertyNames } from '../../../check/verdict.ts';
import { propertySchema } from '../../stages/judged-plan.ts';
import { serviceApis } from '../../../formats/recording/source-map.ts';
import { seedMax } from '../../../support/seed-max.ts';

const name = z
  .string()
  .regex(
    /^(?=.*[a-z])[a-z0-9][a-z0-9-]{0,39}$/,
    'a name must have 1-40 characters of a-z 0-9 -, contain a letter, and not start with -',
  );
const needs = z.array(z.enum(features)).default([]);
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

/** The highest percentage of its points that a part with a failure can earn, by the failure's severity. */
export const capsSchema = z
  .record(z.enum(severities), z.int().min(0).max(100))
  .refine(({ data, progress, harmless }) => data <= progress && progress <= harmless, {
    error: 'a worse failure must not have a higher cap: data ≤ progress ≤ harmless',
  });

export const searchSchema = z.strictObject({
  /** The number of seeds of the stage `search`, for a node that can be simulated. */
  seeds: z.int().min(0).max(1_000),
  /** The number of seeds of the stage `cluster`, for a submission that is graded in real time. */
  clusterRuns: z.int().min(0).max(100).default(0),
  /** What belongs to later parts. */
  without: z.array(z.enum(['restarts', 'idempotency', 'snapshot', 'membership', 'transfer'])).default([]),
});

/** The expected behaviour, shown to the student. */
const description = z.string().min(1);

const fileItemSchema = z
  .strictObject({
    name,
    ...fieldsWithoutCaps.item,
    description,
    /** Features that a node must list in its status to be graded on this item, in addition to the part's. */
    needs,
    /** A plan file (docs/reference/plan.md), relative to the rubric. Its run must pass with every seed. */
    plan: z.string().min(1).optional(),
    seeds: z.array(seed).min(1).max(100).optional(),
    /**
     * Sections of docs/reference/contract.md. The node must pass all checks of the stage `api` for these sections.
     * `rest` means the sections that no other item names.
     */
    contract: z
      .union([z.literal('rest'), z.array(section).min(1)], {
        error: 'must be rest, or a list of sections of docs/reference/contract.md',
      })
      .optional(),
    /**
     * The conformance tests that the node must pass, selected by Raft rule, by section of the Raft paper, or
     * by test case name (docs/reference/conformance.md). If the item also has a plan, nodes without the `rpc` feature run the
     * plan instead. `rest` means the test cases that the part covers and none of its other items selects.
     */
    rules: z
      .union([z.literal('rest'), z.array(rules).min(1)], {
        error: 'must be rest, or a list of rules, sections or test cases',
      })
      .optional(),
  })
  .superRefine((item, context) => {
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
    points: z.number().positive().max(1_000).optional(),
    search: searchSchema.optional(),
    /** The topics whose scenarios look for counterexamples. */
    scenarios: z
      .array(z.enum([...topics, 'reads']))
      .min(1)
      .optional(),
    /** How many episodes each of those topics gets. With any, a proven violation also aims a further search. */
    episodes: z.int().min(0).max(500).optional(),
    /** Adds the scenarios that check a key-value service against the limits of the course's tester. */
    limits: z.boolean().optional(),
    /** How many neighbours of its scenarios each topic gets. With any, the aimed search tries neighbours too. */
    neighbours: z.int().min(0).max(2_000).optional(),
    description,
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
    items: z
      .array(z.preprocess(migrateDescription, fileItemSchema))
      .min(1)
      .superRefine(requireDifferentNames)
      .default([]),
  })
  .superRefine((part, context) => {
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

/** A key-value service has only its own scenarios, and a Raft has all other tests. */
function* misfitsOf(
  { items, search, scenarios, episodes, limits, neighbours }: z.infer<typeof filePartSchema>,
  isService: boolean,
): Generator<[field: string, problem: string]> {
  if (scenarios === undefined && (isService || (episodes ?? neighbours) !== undefined))
    yield ['scenarios', 'is missing'];
  if (scenarios?.some((topic) => (topic !== 'reads' && isServiceTopic(topic)) !== isService) === true)
    yield [
      'scenarios',
      `takes ${serviceTopics.join(' and ')} in a rubric with the field service, and the other topics without it`,
    ];
  if (!isService && limits !== undefined) yield ['limits', 'needs a rubric with the field service'];
  if (!isService && items.length === 0) yield ['items', 'is missing'];
  if (isService && (items.length > 0 || search !== undefined))
    yield [search === undefined ? 'items' : 'search', 'cannot test a key-value service; remove it'];
}

export const rubricFileSchema = z
  .strictObject({
    version: z.literal(1),
    title: z.string().min(1).max(200),
    /** The time limit for building a submission. Building a container image is allowed twice this time. */
    buildSeconds: z.int().min(1).max(3_600).default(300),
    /** Set in a rubric for the key-value lab: the API of its year. */
    service: z.enum(serviceApis).optional(),
    caps: capsSchema.optional(),
    ...fieldsWithoutCaps.rubric,
    parts: z
      .array(z.preprocess(migrateDescription, filePartSchema))
      .min(1)
      .superRefine(requireDifferentNames),
  })
  .superRefine((rubric, context) => {
    const reject = (path: (string | number)[], message: string): void =>
      context.addIssue({ code: 'custom', path, message });
    for (const [at, part] of rubric.parts.entries())
      for (const [field, problem] of misfitsOf(part, rubric.service !== undefined))
        reject(['parts', at, field], problem);
    for (const [path, message] of errorsOfForm(rubric)) reject(path, message);
  });
export type RubricFile = z.infer<typeof rubricFileSchema>;
