/** The languages whose starters run in a browser. */
export const languages = {
  typescript: { name: 'TypeScript', file: 'raft.ts' },
  python: { name: 'Python', file: 'raft.py' },
} as const;

export type ProgrammingLanguage = keyof typeof languages;

export function isLanguage(name: unknown): name is ProgrammingLanguage {
  return typeof name === 'string' && Object.hasOwn(languages, name);
}
