/** The toolchains that the starters require. Grading, the autograder and the starters' workflow take their versions from here. */

export interface Toolchain {
  readonly name: string;
  /** The oldest version that the starter's README allows. */
  readonly required: string;
  /** The programs by which a command shows that it uses this toolchain. */
  readonly programs: RegExp;
  /** A shell command that prints the installed version. */
  readonly versionCommand: string;
}

/** By the language of the starter. */
export const toolchains = {
  go: {
    name: 'Go',
    required: '1.27',
    programs: /^go$/,
    // In a module that requires a newer Go, an older one fails unless it can download that.
    versionCommand: 'go version || GOTOOLCHAIN=local go version',
  },
  java: {
    name: 'JDK',
    required: '25',
    programs: /^(?:javac?|mvnw?|gradlew?)$/,
    versionCommand: 'javac -version',
  },
  python: {
    name: 'Python',
    required: '3.15',
    programs: /^python[\d.]*$/,
    versionCommand: 'python3 --version',
  },
  rust: { name: 'Rust', required: '1.100', programs: /^(?:cargo|rustc)$/, versionCommand: 'rustc --version' },
  typescript: {
    name: 'Node',
    required: '26',
    programs: /^(?:node|np[mx])$/,
    // The lab replaces a Node that cannot run TypeScript with its own, so that one's version does not matter.
    versionCommand: 'node --print "process.features.typescript && process.version"',
  },
} as const satisfies Readonly<Record<string, Toolchain>>;

export type StarterLanguage = keyof typeof toolchains;

export function isStarterLanguage(name: string): name is StarterLanguage {
  return Object.hasOwn(toolchains, name);
}

/**
 * Returns a sentence that names both versions, if the installed one is older than the required one.
 * @param output what `versionCommand` printed
 */
export function describeOlder({ name, required }: Toolchain, output: string): string | undefined {
  const installed = /^(?:go version go|javac |Python |rustc |v)(\d+(?:\.\d+)*)/m.exec(output)?.[1];
  if (installed === undefined || installed.localeCompare(required, 'en', { numeric: true }) >= 0)
    return undefined;
  return `This machine runs the code with ${name} ${installed}, but the starter requires ${name} ${required}.`;
}
