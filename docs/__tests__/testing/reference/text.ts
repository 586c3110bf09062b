/** Markdown that the generated pages share. */
import type { CoursePart } from '../../../../lab/conformance/harness/test-case.ts';

export const generatedNote = '<!-- Generated from the code by `make golden`. Do not edit. -->';

export const partTitles: Readonly<Record<CoursePart, string>> = {
  election: 'Elections',
  replication: 'Replication',
  persistence: 'Persistence',
  reads: 'Reads',
  'exactly-once': 'Retries',
  snapshots: 'Snapshots',
  membership: 'Membership',
};

export const code = (text: string): string => `\`${text}\``;
export const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Turns a text for the terminal into Markdown: flags become code, and the paths of pages become links. */
export function prose(text: string): string {
  return text.replaceAll(/`[^`]*`|(?:docs|bench)\/[\w/-]+\.md|'--[^']*'|--[a-z][\w-]*|[<*]/g, (found) => {
    if (found.startsWith('`')) return found;
    if (found.endsWith('.md')) return `[${found}](../../${found})`;
    return found.length === 1 ? `\\${found}` : code(found);
  });
}

/** Links to the headings with these names in a page of the reference. */
export const linksTo = (page: string, names: readonly string[]): string =>
  names.map((name) => `[${code(name)}](${page}#${name})`).join(', ');

/** Returns a list of the facts that have a text. */
export const factList = (facts: Readonly<Record<string, string | undefined>>): string[] =>
  Object.entries(facts).flatMap(([label, text = '']) => (text === '' ? [] : `- **${label}:** ${text}`));
