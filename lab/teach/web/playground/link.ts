/** Encodes what the playground shows as a URL fragment, and decodes it. */
import * as z from 'zod';
import { parseJson } from '../../../support/parse-json.ts';
import { setupSchema, timedActionSchema } from './actions.ts';
import { migrateLink } from '../../../formats/migrate/browser.ts';
import { currentMutant } from '../../../formats/migrate/names.ts';

const linkedSchema = z.union([
  z.strictObject({ scenario: z.string().min(1), atMs: z.number().optional() }),
  z.strictObject({ mutant: z.string().optional(), seed: z.int().min(0) }),
  z.strictObject({
    setup: setupSchema,
    acts: z.array(timedActionSchema).max(2_000),
    atMs: z.number().min(0),
  }),
]);
export type LinkTarget = z.infer<typeof linkedSchema>;

/**
 * Returns the URL fragment for a view. A scenario or a generated run gets a short fragment such as
 * `#seed=12`. An experiment that the user made is encoded as JSON.
 */
export function linkTo(linked: LinkTarget): string {
  if ('scenario' in linked)
    return `#scenario=${linked.scenario}${linked.atMs === undefined ? '' : `&at=${Math.round(linked.atMs)}`}`;
  if ('seed' in linked)
    return `#${linked.mutant === undefined ? '' : `mutant=${linked.mutant}&`}seed=${linked.seed}`;
  return `#made=${encodeURIComponent(JSON.stringify(linked))}`;
}

/** Returns undefined if the fragment is not a valid playground link. */
export function parseLink(hash: string): LinkTarget | undefined {
  const fields = migrateLink(Object.fromEntries(new URLSearchParams(hash.replace(/^#/, ''))));
  const { made, scenario, at, mutant, seed } = fields;
  if (made !== undefined) return linkedSchema.safeParse(parseJson(made)).data;
  return linkedSchema.safeParse(
    scenario === undefined
      ? { ...(mutant !== undefined && { mutant: currentMutant(mutant) }), seed: Number(seed) }
      : { scenario, ...(at !== undefined && { atMs: Number(at) }) },
  ).data;
}
