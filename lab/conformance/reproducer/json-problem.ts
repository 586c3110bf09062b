/**
 * Finds the line and the cause of a syntax error in a JSON file that was edited manually or copied from
 * Markdown.
 */
import type { Problem } from '../../support/file-error.ts';
import { messageOf } from '../../support/lab-error.ts';

/**
 * Patterns for common syntax errors. `JSON.parse` reports no position for most of these errors. Before
 * matching, the contents of JSON strings are replaced with spaces, to avoid false matches inside strings.
 */
const commonErrors: readonly (readonly [RegExp, string])[] = [
  [/```|~~~/, 'this Markdown code fence is not part of the JSON; remove the line'],
  [/(?<=^[ \t]*)>/m, '">" marks a Markdown quotation and is not part of the JSON; remove it from every line'],
  [/\/\/|\/\*|#/, 'JSON has no comments; remove it'],
  [/,(?=\s*[\]}])/, 'JSON allows no comma after the last item; remove it'],
  [/(?<=[,:[]\s*),|(?<=:\s*)[\]}]/, 'a value is missing'],
  [/['‘’“”]/, 'JSON needs straight double quotes (")'],
  [/[^\S \t\r\n]/, 'this line has a space that JSON does not allow, such as a no-break space'],
  [/\b(?!(?:true|false|null)\b)[a-z_]\w*/i, 'keys and strings need double quotes in JSON'],
  [/[^\s\w"{}[\],:.+-]/, 'this character is not allowed outside of quotes'],
];

/** @returns undefined if the text is valid JSON */
export function jsonProblem(text: string): Problem | undefined {
  if (text.trim() === '') return { line: undefined, message: 'the file is empty' };
  try {
    JSON.parse(text);
    return undefined;
  } catch (error) {
    const blanked = text.replaceAll(/"(?:[^"\\\n]|\\.)*"/g, (string) => `"${' '.repeat(string.length - 2)}"`);
    const [, position] = /at position (\d+)/.exec(messageOf(error)) ?? [];
    const parsedTo = position === undefined ? text.trimEnd().length : Number(position);
    const [common] = commonErrors
      .map(([pattern, message]) => ({ at: blanked.search(pattern), message }))
      .filter(({ at }) => at >= 0 && at <= parsedTo)
      .toSorted((a, b) => a.at - b.at);
    const { at, message } = common ?? {
      at: parsedTo,
      message: messageOf(error).replace(/ at position.*/s, ''),
    };
    return { line: text.slice(0, at).split('\n').length, message };
  }
}
