/**
 * A rubric without `caps` has points on its items. An item lost all of them with its first failure or, with
 * `deductions`, a fixed number for each group of failures. Today only parts are scored, so each item becomes one.
 */
import * as z from 'zod';

const deduction = z.number().min(0).max(1_000);

/** The fields that only such a rubric has. */
export const fieldsWithoutCaps = {
  rubric: {
    deductions: z.strictObject({ data: deduction, progress: deduction, harmless: deduction }).optional(),
  },
  item: { points: z.number().positive().max(1_000).optional() },
};

interface Points {
  readonly points?: number | undefined;
}

interface StoredRubric {
  readonly caps?: unknown;
  readonly deductions?: unknown;
  readonly parts: readonly (Points & {
    readonly search?: unknown;
    readonly scenarios?: unknown;
    readonly items: readonly Points[];
  })[];
}

type FieldError = readonly [path: (string | number)[], message: string];

/** Lists the fields that are missing from the rubric's form, or belong to the other one. */
export function* errorsOfForm({ caps, deductions, parts }: StoredRubric): Generator<FieldError> {
  const hasCaps = caps !== undefined;
  if (hasCaps && deductions !== undefined) yield [['deductions'], 'cannot be combined with caps; remove it'];
  for (const [at, part] of parts.entries()) {
    if (hasCaps && part.points === undefined) yield [['parts', at, 'points'], 'is missing'];
    for (const field of ['points', 'search', 'scenarios'] as const)
      if (!hasCaps && part[field] !== undefined) yield [['parts', at, field], 'needs a rubric with caps'];
    for (const [i, { points }] of part.items.entries())
      if (hasCaps === (points !== undefined))
        yield [
          ['parts', at, 'items', i, 'points'],
          hasCaps ? 'belongs to the part in a rubric with caps' : 'is missing',
        ];
  }
}

interface Described {
  readonly name: string;
  readonly says: string;
}

const allOrNothing = {
  caps: { data: 0, progress: 0, harmless: 0 },
  notice:
    'The rubric has no caps, so each item is scored as a part whose caps are 0 %. Scores differ from earlier ones if a node does not start, or if a test case finds a violation of another rule than its own.',
};
const partialCredit = {
  caps: { data: 80, progress: 90, harmless: 100 },
  notice:
    'The deductions of the rubric are not applied, so scores differ from earlier ones. Each item is scored as a part, with caps of 80 % for lost data and 90 % for disrupted service.',
};

/**
 * Gives each item a part of its own. That keeps the name of the item's part, and so its column in the gradebook.
 * @param parts the parts of `stored`, with their tests
 */
export function withPartPerItem<Part extends { readonly items: readonly Described[] }>(
  stored: StoredRubric,
  parts: readonly Part[],
) {
  return {
    ...(stored.deductions === undefined ? allOrNothing : partialCredit),
    parts: parts.flatMap((part, at) =>
      part.items.map((item, i) => ({
        ...part,
        line: { name: item.name, says: item.says },
        points: stored.parts[at]?.items[i]?.points ?? 0,
        items: part.items.slice(i, i + 1) as Part['items'],
      })),
    ),
  };
}
