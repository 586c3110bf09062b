import type { SourceFile } from '../../../formats/source-location.ts';

const strings = /"(?:\\.|[^"\\\n])*"/.source;
const quoted = /'(?:\\.|[^'\\\n])*'/.source;
const commentsAndStrings = {
  py: new RegExp(String.raw`"""[^]*?"""|'''[^]*?'''|${strings}|${quoted}|#.*`, 'g'),
  other: new RegExp(String.raw`/\*[^]*?\*/|//.*|${strings}|${quoted}|\x60[^\x60]*\x60`, 'g'),
};

/** Returns the lines of a file in one of the starters' languages, with blanks for its comments and strings. */
export function codeLines({ path, text }: SourceFile): string[] {
  return text
    .replace(commentsAndStrings[path.endsWith('.py') ? 'py' : 'other'], (skipped) =>
      skipped.replace(/[^\n]/g, ' '),
    )
    .split('\n');
}
