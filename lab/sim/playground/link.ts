/** An experiment as the part of a link after `#`. */
import * as z from 'zod';
import { parseJson } from '../../support/parse-json.ts';
import { setupSchema, timedActSchema } from './acts.ts';

const linkedSchema = z.union([
  z.strictObject({ scene: z.string().min(1), atMs: z.number().optional() }),
  z.strictObject({ mutant: z.string().optional(), seed: z.int().min(0) }),
  z.strictObject({ setup: setupSchema, acts: z.array(timedActSchema).max(2_000), atMs: z.number().min(0) }),
]);
export type LinkTarget = z.infer<typeof linkedSchema>;

/** Short names for scenes and seeds, and JSON for other experiments. */
export function linkTo(linked: LinkTarget): string {
  if ('scene' in linked)
    return `#scene=${linked.scene}${linked.atMs === undefined ? '' : `&at=${Math.round(linked.atMs)}`}`;
  if ('seed' in linked)
    return `#${linked.mutant === undefined ? '' : `mutant=${linked.mutant}&`}seed=${linked.seed}`;
  return `#made=${encodeURIComponent(JSON.stringify(linked))}`;
}

/** @returns undefined if it is no link of this page, or a damaged one */
export function linkedIn(hash: string): LinkTarget | undefined {
  const { made, scene, at, mutant, seed } = Object.fromEntries(new URLSearchParams(hash.replace(/^#/, '')));
  if (made !== undefined) return linkedSchema.safeParse(parseJson(made)).data;
  return linkedSchema.safeParse(
    scene === undefined
      ? { ...(mutant !== undefined && { mutant }), seed: Number(seed) }
      : { scene, ...(at !== undefined && { atMs: Number(at) }) },
  ).data;
}
