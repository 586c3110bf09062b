/** A loaded rubric: a list of parts, such as elections or snapshots, whose items select their tests. */
import { hash } from 'node:crypto';
import { planShapeSchema } from '../../../formats/plan/generate/plan-shape.ts';
import { planSchema } from '../../../formats/plan/plan.ts';
import { usage } from '../../../support/lab-error.ts';
import { capsSchema, searchSchema } from './rubric-file.ts';
import * as z from 'zod';
import { serviceApis } from '../../../formats/recording/source-map.ts';

export type Caps = z.infer<typeof capsSchema>;

/** A rubric file can set only `without` of the plans' shape. The steps of the tutorial set more. */
export const partSearchSchema = searchSchema.extend(planShapeSchema.shape);
export type PartSearch = z.infer<typeof partSearchSchema>;

/** A feature that the node lacks needs no restriction, and each seed then gives the same run as in `verify`. */
export function fittedSearch(search: PartSearch, features: readonly string[]): PartSearch {
  return { ...search, without: search.without?.filter((each) => ['restarts', ...features].includes(each)) };
}

const texts = z.array(z.string()).readonly();
const aboutItem = {
  name: z.string(),
  says: z.string(),
  /** The items of one checkpoint of the tutorial count as one test. */
  checkpoint: z.string().exactOptional(),
};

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
  cases: texts,
  /** The test cases of a checkpoint whose advice the instructor does not require. */
  waived: texts.exactOptional(),
  /** The fallback plan for nodes without the `rpc` feature. */
  otherwise: planItemSchema.exactOptional(),
});
export type RulesItem = z.infer<typeof rulesItemSchema>;

/** `sections` refers to sections of docs/reference/contract.md, and `checks` to single API checks. */
const contractItemSchema = z.strictObject({
  kind: z.literal('contract'),
  ...aboutItem,
  sections: texts,
  checks: texts.exactOptional(),
  needs: texts.exactOptional(),
});
const itemSchema = z.discriminatedUnion('kind', [contractItemSchema, planItemSchema, rulesItemSchema]);
export type Item = z.infer<typeof itemSchema>;

const partSchema = z.strictObject({
  name: z.string(),
  says: z.string(),
  /** Features that a node must list in its status to earn points in this part of the rubric. */
  needs: texts,
  judgedBy: texts,
  items: z.array(itemSchema).readonly(),
  points: z.number(),
  /** Set if several parts have this name. They share a column of the gradebook, and this is the part's line in it. */
  line: z.strictObject({ name: z.string(), says: z.string() }).exactOptional(),
  /** The Raft rules whose violations set this part's cap. No other part lists them. */
  rules: texts.exactOptional(),
  search: partSearchSchema.exactOptional(),
  /** The names of the part's scenarios with separate clocks, in the order of their topics. */
  scenarios: texts.exactOptional(),
  /** Set if the part has the scenarios about reads. Only a node with its own messages gets them. */
  hasReadScenarios: z.literal(true).exactOptional(),
  /** The names of the part's tests in the instructor's skeleton. */
  courseTests: texts.exactOptional(),
});
export type Part = z.infer<typeof partSchema>;

/** A loaded rubric with its plans inlined, as stored in the journal. */
export const rubricSchema = z.strictObject({
  title: z.string(),
  buildSeconds: z.number(),
  caps: capsSchema,
  service: z.enum(serviceApis).exactOptional(),
  /** The digest of the instructor's skeleton. */
  skeleton: z.string().exactOptional(),
  /** A digest of the rubric and its plans. It is stored in the journal. */
  digest: z.string(),
  parts: z.array(partSchema).readonly(),
});
export type Rubric = z.infer<typeof rubricSchema>;

const digestLength = 16;

/** Returns the rubric with its digest, which covers the descriptions, tests and points. */
export function withDigest({
  title,
  buildSeconds,
  caps,
  service,
  skeleton,
  parts,
}: Omit<Rubric, 'digest'>): Rubric {
  const rubric = {
    title,
    buildSeconds,
    caps,
    ...(service && { service }),
    ...(skeleton !== undefined && { skeleton }),
    parts,
  };
  return { ...rubric, digest: hash('sha256', JSON.stringify(rubric)).slice(0, digestLength) };
}

/** Returns whether two rubrics have the same tests and points. Their titles and descriptions may differ. */
export function haveSameScoring(first: Rubric, second: Rubric): boolean {
  const ignoredKeys = ['title', 'says', 'digest'];
  const scoring = (rubric: Rubric): string =>
    JSON.stringify(rubric, (key, value: unknown) => (ignoredKeys.includes(key) ? undefined : value));
  return scoring(first) === scoring(second);
}

/** Returns the sorted names of all test cases in the rubric. */
export function caseNamesOf({ parts }: Pick<Rubric, 'parts'>): readonly string[] {
  const named = parts.flatMap(({ items }) =>
    items.flatMap((item) => (item.kind === 'rules' ? item.cases : [])),
  );
  return [...new Set(named)].sort();
}

/** Returns the names of the test cases that the instructor has waived. */
export function waiversOf({ parts }: Pick<Rubric, 'parts'>): string[] {
  const items = parts.flatMap((part) => part.items);
  return [...new Set(items.flatMap((item) => (item.kind === 'rules' ? (item.waived ?? []) : [])))];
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
  return items.reduce((sum, item) => sum + item.points, 0);
}

/** The name of a part's score, unless it has a line of its own. */
export const wholePart = 'score';

/** Returns the name under which an instructor overrides a part's score, such as `election/score`. */
export function scoreKey({ name, line }: Part): string {
  return `${name}/${line?.name ?? wholePart}`;
}

export function rubricPoints({ parts }: Rubric): number {
  return Number(pointsOf(parts).toFixed(3));
}

/** Returns the names of the parts in a list such as `election,reads`, as the rubric spells them. */
export function partsNamed(list: string | undefined, { parts }: Rubric): string[] | undefined {
  const names = [...new Set(parts.map(({ name }) => name))];
  return list?.split(',').map((part) => {
    const found = names.find((name) => name === part.trim().toLowerCase());
    if (found !== undefined) return found;
    throw usage(`Unknown part "${part}". --part takes one of: ${names.join(', ')}.`);
  });
}

/** Returns the rubric with only the parts in `list`, or with all if there is no list. */
export function withParts(rubric: Rubric, list: string | undefined): Rubric {
  const names = partsNamed(list, rubric);
  return withDigest({ ...rubric, parts: rubric.parts.filter(({ name }) => names?.includes(name) ?? true) });
}

export function hasCheckpoints({ parts }: Rubric): boolean {
  return parts.some(({ items }) => items.some(({ checkpoint }) => checkpoint !== undefined));
}

/** Returns the id of the step whose checkpoint has the item. */
export function stepOf({ checkpoint }: Item): string | undefined {
  return checkpoint?.replace('step ', '');
}
