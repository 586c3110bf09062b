/**
 * The first line of a saved scenario says how it fails. A shrunk one has the setting `shrunk` there, so that every run
 * of the file is explained by all its faults.
 */
import { hasSetting } from '../../../scenario/settings.ts';
import type { Plan } from '../plan.ts';

export const shrunkHeader = 'shrunk # from a failed run';
export const savedHeader = '# Saved from a failed run';

/** Returns the kind of failure that the plan's only scenario was saved for. */
export function savedKindOf({ scenarios = [] }: Plan): string | undefined {
  const [, header = '', kind] = /^(.*?): (.+)/.exec(scenarios[0]?.text ?? '') ?? [];
  return scenarios.length === 1 && [savedHeader, shrunkHeader].includes(header) ? kind?.trim() : undefined;
}

export function isShrunkText(text: string): boolean {
  return hasSetting(text, 'shrunk');
}

export function isShrunkPlan({ scenarios = [] }: Plan): boolean {
  return scenarios.length === 1 && scenarios.every(({ text }) => isShrunkText(text));
}
