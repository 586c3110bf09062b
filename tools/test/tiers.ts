/** A test file's name gives its tier, and the tags in its first comment say what else it needs (CONTRIBUTING.md). */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';

export const tiers = ['short', 'sim', 'system'] as const;
export type Tier = (typeof tiers)[number];

export function tierOf(file: string): Tier {
  return tiers.find((tier) => file.endsWith(`.${tier}.test.ts`)) ?? 'short';
}

export function hasTag(file: string, tag: '@background' | '@exclusive' | '@isolated'): boolean {
  const [comment = ''] = /^\/\*\*.*?\*\//s.exec(readFileSync(file, 'utf8')) ?? [];
  return comment.includes(tag);
}

export function poolOf(file: string): 'foreground' | 'background' | 'browser' | 'exclusive' {
  if (hasTag(file, '@exclusive')) return 'exclusive';
  if (basename(file).includes('.browser.')) return 'browser';
  return tierOf(file) === 'sim' || hasTag(file, '@background') ? 'background' : 'foreground';
}
