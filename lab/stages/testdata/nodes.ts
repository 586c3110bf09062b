/** A node that is only described, for tests that start nothing. */
export function commandNode(command: string) {
  const program = { kind: 'command', argv: [command], directory: process.cwd() } as const;
  return { spec: { program, cluster: 'process', env: {} }, program, kind: 'process' } as const;
}
