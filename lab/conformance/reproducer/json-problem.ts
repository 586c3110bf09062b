/** Finds the line and the cause of a syntax error in a JSON file that was edited by hand, or copied from a page. */
import { messageOf } from '../../support/lab-error.ts';
import type { Problem } from '../../formats/plan/located-document.ts';

/** Matched against the text without the content of its strings. `JSON.parse` names no position for most of these. */
const usualErrors: readonly (readonly [RegExp, string])[] = [
  [/```|~~~/, 'this fence belongs to the page that the file was copied from; remove the line'],
  [/(?<=^[ \t]*)>/m, '">" belongs to the page that the file was copied from; remove it from every line'],
  [/\/\/|\/\*|#/, 'JSON has no comments; remove it'],
  [/,(?=\s*[\]}])/, 'JSON allows no comma after the last item; remove it'],
  [/(?<=[,:[]\s*),|(?<=:\s*)[\]}]/, 'a value is missing'],
  [/['‘’“”]/, 'JSON needs straight double quotes (")'],
  [/[^\S \t\r\n]/, 'this line has a space that JSON does not allow, such as a no-break space'],
  [/\b(?!(?:true|false|null)\b)[a-z_]\w*/i, 'names and text need double quotes in JSON'],
  [/[^\s\w"{}[\],:.+-]/, 'this character is not allowed outside of quotes'],
];

/** @returns undefined if the text is valid JSON */
export function jsonProblem(text: string): Problem | undefined {
  if (text.trim() === '') return { line: undefined, message: 'the file is empty' };
  try {
    JSON.parse(text);
    return undefined;
  } catch (error) {
    const bare = text.replaceAll(/"(?:[^"\\\n]|\\.)*"/g, (string) => `"${' '.repeat(string.length - 2)}"`);
    const [, position] = /at position (\d+)/.exec(messageOf(error)) ?? [];
    const parsedTo = position === undefined ? text.trimEnd().length : Number(position);
    const [usual] = usualErrors
      .map(([pattern, message]) => ({ at: bare.search(pattern), message }))
      .filter(({ at }) => at >= 0 && at <= parsedTo)
      .toSorted((one, other) => one.at - other.at);
    const { at, message } = usual ?? {
      at: parsedTo,
      message: messageOf(error).replace(/ at position.*/s, ''),
    };
    return { line: text.slice(0, at).split('\n').length, message };
  }
}
