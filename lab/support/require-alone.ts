import { usage } from './lab-error.ts';

/**
 * Rejects a list in which a word for the whole list, such as `none`, has other values beside it.
 * @throws LabError `usage`
 */
export function requireAlone(flag: string, list: string, words: readonly string[]): void {
  const values = list.split(',').map((value) => value.trim());
  const word = values.find((value) => words.includes(value));
  const others = values.filter((value) => value !== word);
  if (word !== undefined && others.length > 0)
    throw usage(`${flag} ${word} cannot be combined with ${flag} ${others.join(',')}. Remove one of them.`);
}
