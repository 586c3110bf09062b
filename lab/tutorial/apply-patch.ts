/** Applies a unified diff of one file, such as those of `examples/solved`. It also works in a browser. */
export function applyPatch(source: string, patch: string): string {
  const before = source.split('\n');
  const after: string[] = [];
  let at = 0;
  for (const line of patch.split('\n').slice(2, -1)) {
    const [, start] = /^@@ -(\d+)/.exec(line) ?? [];
    if (start !== undefined) {
      after.push(...before.slice(at, Number(start) - 1));
      at = Number(start) - 1;
      continue;
    }
    if (!line.startsWith('+') && before[at++] !== line.slice(1))
      throw new Error(`the patch does not apply at line ${at}: ${line}`);
    if (!line.startsWith('-')) after.push(line.slice(1));
  }
  return [...after, ...before.slice(at)].join('\n');
}
