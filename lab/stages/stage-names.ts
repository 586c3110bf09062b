/** The names of the stages of `verify`. The help imports this file, so it stays free of heavy imports. */
import { usage } from '../support/lab-error.ts';

export const stageNames = [
  'scenarios',
  'api',
  'conformance',
  'crash-points',
  'search',
  'course-tests',
  'cluster',
] as const;
export type StageName = (typeof stageNames)[number];

export function stageNamed(text: string): StageName {
  const name = stageNames.find((known) => known === text.trim());
  if (name !== undefined) return name;
  throw usage(
    `Unknown stage "${text}". --stage takes ${stageNames.join(', ')}. For a part of a rubric, use --part.`,
  );
}

/** Returns the name that a stage or a substep has in JSON results, JUnit reports and saved failures. */
export function storedStageName(name: string): string {
  return name === 'search' ? 'simulation' : name.replace(/^substep /, 'part ');
}
