/**
 * Returns the lines that make a node the only member of a majority with the latest write. That majority forms when
 * `behind` is healed.
 * @param behind the name for the nodes that miss the write
 * @param ahead the name for the others that have it
 */
export function leaveLatestWriteWith(node: string, key: string, behind: string, ahead: string): string[] {
  return [
    `# Every majority needs ${node} for this write.`,
    `let ${behind} = minority except leader ${node}`,
    `isolate ${behind}`,
    `write ${key}`,
    `# The next majority needs ${node} too, and includes the nodes that missed the write.`,
    `let ${ahead} = minority except ${behind} ${node}`,
    `isolate ${ahead}`,
  ];
}
