/** Finds typical bugs in a language that may explain a failure. They are only notes, and never decide a verdict. */
import { codeLines } from './code-lines.ts';
import type { SourceFile } from '../../../formats/source-location.ts';

/**
 * Describes the first field that is assigned once and named nowhere else. Python and stripped TypeScript accept such a
 * misspelled name, and the node then just does nothing.
 */
export function describeUnreadField(sources: readonly SourceFile[]): string | undefined {
  // A key of a message, such as "commitIndex", does not read the field of that name.
  const words = sources.flatMap(({ text }) => text.match(/(?<=\.)\w+/g) ?? []);
  for (const file of sources.filter(({ path }) => /\.(?:py|ts)$/.test(path)))
    for (const [at, line] of codeLines(file).entries()) {
      const [, field, name = ''] = /^\s*((?:self|this)\.(\w+)) = /.exec(line) ?? [];
      const plain = (word: string): string => word.replaceAll('_', '').toLowerCase();
      if (field === undefined || words.indexOf(name) !== words.lastIndexOf(name)) continue;
      const similar = words.find((word) => word !== name && plain(word) === plain(name));
      const guess = similar === undefined ? 'Is it misspelled?' : `Did you mean ${similar}?`;
      return `${file.path}:${at + 1} sets ${field}, which nothing reads. ${guess}`;
    }
  return undefined;
}

/** Describes the first TypeScript method that is passed to `send` as the pseudocode has it, and so loses its `this`. */
export function describeUnboundCallback(sources: readonly SourceFile[]): string | undefined {
  for (const file of sources.filter(({ path }) => path.endsWith('.ts'))) {
    const lines = codeLines(file);
    for (const [at, line] of lines.entries()) {
      const [, name] = /(?<![.\w])send\(.*,\s*this\.(#?\w+)\s*\);?\s*$/.exec(line) ?? [];
      // An assigned callback is an arrow function, or was bound in the constructor.
      if (name === undefined || new RegExp(`${name}\\s*[:=]`).test(lines.join('\n'))) continue;
      return `${file.path}:${at + 1} passes this.${name}, which is then called without "this". Pass this.${name}.bind(this).`;
    }
  }
  return undefined;
}
