/** Turns raft.ts into a function, with the same line numbers. It refuses what Node would refuse. */
import { transform } from 'sucrase';
import { compileScript, type NodeClass, type RaftModule } from '../../../sim/guest/typescript/script-node.ts';
import { SourceProblem } from '../../../sim/guest/typescript/source-problem.ts';

/** Node only removes types. These two would also need new code. */
const notErasable = {
  'an enum': /^[ \t]*(?:export\s+)?(?:const\s+)?enum\s+\w+\s*\{/dm,
  'a parameter property': /\bconstructor\s*\((?:[^()]*,)?\s*(?:private|public|protected|readonly)\s+\w/d,
};

/** @throws SourceProblem */
export function compileTypeScript(source: string, SimulatedNode: NodeClass): RaftModule {
  for (const [what, pattern] of Object.entries(notErasable)) {
    const end = pattern.exec(source)?.indices?.[0]?.[1];
    if (end !== undefined)
      throw new SourceProblem(
        `Node cannot run ${what}. Use plain fields and unions of strings.`,
        source.slice(0, end).split('\n').length,
      );
  }
  try {
    const options = { disableESTransforms: true, keepUnusedImports: true };
    return compileScript(transform(source, { transforms: ['typescript'], ...options }).code, SimulatedNode);
  } catch (error) {
    if (!(error instanceof Error) || error instanceof SourceProblem) throw error;
    const [, message = error.message, line] = /^(.*) \((\d+):\d+\)$/s.exec(error.message) ?? [];
    throw new SourceProblem(`SyntaxError: ${message}`, line === undefined ? undefined : Number(line));
  }
}
