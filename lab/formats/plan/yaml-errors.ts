/** Explains a syntax error in any of the YAML files that users write. The parser's messages name its own grammar. */
import type { ErrorCode, YAMLError } from 'yaml';
import type { Problem } from '../../support/file-error.ts';

/** Errors of copy and paste, which may lie anywhere in the text. */
const pasteErrors: readonly (readonly [RegExp, string])[] = [
  [/^\s*```/, '``` is a Markdown code fence; remove this line'],
  [/^\s*\/\//, 'YAML comments start with #, and JSON has no comments'],
  [/:\u00A0/, 'a no-break space follows the colon; replace it with a normal space'],
];

const tab = /^ *(?:- *)?\t\s*[^\s#]/;
const field = String.raw`^ *(?:- +)?([\w.][\w.-]*) *`;

/** Errors in the line at which the parser stops. `$1` is the name of the field. */
const fieldErrors: readonly (readonly [RegExp, string])[] = [
  [
    new RegExp(`${field}：.*`),
    'the colon after $1 is a full-width one (：); write "$1: " with an ordinary colon and a space',
  ],
  [new RegExp(String.raw`${field}:(?!//)\S.*`), 'a space must follow the colon after $1'],
  [
    new RegExp(`${field}=.*`),
    'YAML has a colon and a space between a name and its value; write "$1: " instead of "$1 ="',
  ],
];

const notAField = 'expected "name: value". If this line continues the one above, indent it further';
const byCode: Partial<Record<ErrorCode, string>> = {
  MULTILINE_IMPLICIT_KEY: notAField,
  BAD_INDENT: 'this line is not indented like the others of its list or group, or a bracket is not closed',
  BLOCK_AS_IMPLICIT_KEY:
    "the value has a colon before a space, or the next line is indented too far. Put such a value in 'single quotes'",
};

const quotingAdvice =
  "Put a text in 'single quotes' if it starts with { or [, or has one of these within brackets";

/** @param text with `\n` as its line ending */
export function explainYamlError(text: string, { code, message, pos: [offset] }: YAMLError): Problem {
  const lines = text.split('\n');
  for (const [pattern, explanation] of pasteErrors) {
    const at = lines.findIndex((each) => pattern.test(each));
    if (at >= 0) return { line: at + 1, message: explanation };
  }
  const line = text.slice(0, offset).split('\n').length;
  // The parser may stop one line before a tab.
  const tabbed = [line, line + 1].find((number) => tab.test(lines[number - 1] ?? ''));
  if (tabbed !== undefined)
    return { line: tabbed, message: 'this line is indented with a tab, but YAML allows only spaces' };
  const written = lines[line - 1] ?? '';
  for (const [pattern, explanation] of fieldErrors)
    if (pattern.test(written)) return { line, message: written.replace(pattern, explanation) };
  if (message.startsWith('Implicit map keys')) return { line, message: notAField };
  const mayNeedQuotes = /[{[]/.test(written);
  return { line, message: byCode[code] ?? (mayNeedQuotes ? `${message}. ${quotingAdvice}` : message) };
}
