/** Turns raft.ts into the body of a function, with the same line numbers. It refuses what Node would refuse. */
import { transform } from 'sucrase';
import { linkScript, parseScript, type ParsedScript } from '../../../sim/guest/typescript/link-script.ts';
import { SourceProblem } from '../../../sim/guest/typescript/source-problem.ts';

/** Node only removes types. These two would also need new code. */
const notErasable = {
  'an enum': /^[ \t]*(?:export\s+)?(?:const\s+)?enum\s+\w+\s*\{/dm,
  'a parameter property': /\bconstructor\s*\((?:[^()]*,)?\s*(?:private|public|protected|readonly)\s+\w/d,
};

/** @throws SourceProblem */
export function compileTypeScript(source: string, provided: readonly string[]): string {
  for (const [what, pattern] of Object.entries(notErasable)) {
    const end = pattern.exec(source)?.indices?.[0]?.[1];
    if (end !== undefined)
      throw new SourceProblem(
        `Node cannot run ${what}. Use plain fields and unions of strings.`,
        source.slice(0, end).split('\n').length,
      );
  }
  return linkScript(parsed(source), provided);
}

function parsed(source: string): ParsedScript {
  try {
    const options = { disableESTransforms: true, keepUnusedImports: true };
    return parseScript(transform(source, { transforms: ['typescript'], ...options }).code);
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    const [, message = error.message, line] = /^(.*) \((\d+):\d+\)$/s.exec(error.message) ?? [];
    throw new SourceProblem(`SyntaxError: ${message}`, line === undefined ? undefined : Number(line));
  }
}
