/** Up to version 0.6.0, the file `drill.json` listed the items of a rubric that a node had behind it. */
import * as z from 'zod';

export const drillFile = 'drill.json';

const drillSchema = z.record(z.string(), z.array(z.string())).catch({});

/** Returns the entry of `steps.json` for the node and the rubric that `flags` name. */
export function migrateDrill(json: unknown, flags: string): Record<string, 'passed' | 'skipped'> {
  const marks = drillSchema.parse(json)[flags] ?? [];
  return Object.fromEntries(
    marks.map((mark) => [mark.replace(/^skipped:/, ''), mark.startsWith('skipped:') ? 'skipped' : 'passed']),
  );
}
