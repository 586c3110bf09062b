/** Bilingual text in English and Chinese. */
import { seconds } from '../../check/format.ts';

export interface Text {
  readonly en: string;
  readonly zh: string;
}

export type Language = keyof Text;

const lists = { en: new Intl.ListFormat('en-GB'), zh: new Intl.ListFormat('zh') };

/** Formats a list such as `n1, n2 and n3` in both languages. */
export function names(items: readonly string[]): Text {
  return { en: lists.en.format(items), zh: lists.zh.format(items) };
}

export const timeOf = (ns: number): string => seconds(Math.round(ns / 1e6) * 1e6);

/** Wraps a text that exists only in English, such as the description of a message. */
export const untranslated = (en: string): Text => ({ en, zh: en });
