/** A shrunk scenario has the setting `shrunk`, so that every run of the file is explained by all its faults. */
import { hasSetting } from '../../../scenario/settings.ts';
import type { Plan } from '../plan.ts';
import { hasFormerShrunkHeader } from './upgrade.ts';

export const shrunkHeader = 'shrunk # from a failed run';

export function isShrunkText(text: string): boolean {
  return hasSetting(text, 'shrunk') || hasFormerShrunkHeader(text);
}

export function isShrunkPlan({ scenarios = [] }: Plan): boolean {
  return scenarios.length === 1 && scenarios.every(({ text }) => isShrunkText(text));
}
