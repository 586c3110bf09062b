/** Turns a solution into pieces that a student can paste: whole methods, fields and imports, as indented in the file. */

export interface CodeChange {
  readonly isInClass: boolean;
  /** The declaration that goes. Empty if the code is new. */
  readonly before: string;
  /** Empty if the declaration is only removed. */
  readonly after: string;
}

interface Declaration {
  /** The declaration's first words, such as `def tick`. They stay the same when its body changes. */
  readonly name: string;
  readonly isInClass: boolean;
  readonly text: string;
}

export function codeChanges(before: string, after: string): CodeChange[] {
  const [old, next] = [declarationsIn(before), declarationsIn(after)];
  const changes: CodeChange[] = [];
  for (const { name, isInClass, text } of next) {
    const replaced = old.find((each) => each.name === name)?.text ?? '';
    if (replaced === text) continue;
    const last = changes.at(-1);
    if (replaced === '' && last?.before === '' && last.isInClass === isInClass) {
      const gap = text.trimEnd().includes('\n') ? '\n' : '';
      changes.splice(-1, 1, { ...last, after: last.after + gap + text });
    } else changes.push({ isInClass, before: replaced, after: text });
  }
  const removed = old.filter(({ name }) => !next.some((each) => each.name === name));
  return [...changes, ...removed.map(({ isInClass, text }) => ({ isInClass, before: text, after: '' }))];
}

/** The solutions are formatted, and end with their class, so indentation is enough to divide them. */
function declarationsIn(source: string): Declaration[] {
  const [top = '', body = ''] = source.split(/^(?:export )?class Raft\b.*\n/m);
  return [top, body].flatMap((part) => {
    const indent = /^ */.exec(part)?.[0] ?? '';
    const comments = String.raw`(?:${indent}(?:#|/[/*]| \*).*\n)*`;
    const name = String.raw`from \w+|\w[\w ]*`;
    const continuation = String.raw`(?:\n*${indent}[ )\]}].*\n)*`;
    const declaration = new RegExp(String.raw`^${comments}(${indent}(?:${name})).*\n${continuation}`, 'gm');
    // The file's own comment does not belong to its first import.
    return [...part.replace(/^\/\*\*[^]*?\*\//, '').matchAll(declaration)].map(([text, start = '']) => ({
      name: start.trimEnd(),
      isInClass: part === body,
      text,
    }));
  });
}
