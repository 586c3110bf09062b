/** Turns raft.ts into the body of a function, with the same line numbers. It refuses what Node would refuse. */
import { parse, type Identifier, type Literal, type Node, type Program } from 'acorn';
import { simple as walk } from 'acorn-walk';
import { transform } from 'sucrase';
import { SourceProblem } from './source-problem.ts';

/** The names that the body expects in its scope. Each loop calls `poll`. */
export const scope = { plumbing: '$plumbing', poll: '$poll' };

const plumbingPath = /^\.\/plumbing\/[\w-]+\.ts$/;
/** Node only removes types. These two would also need new code. */
const notErasable = {
  'an enum': /^[ \t]*(?:export\s+)?(?:const\s+)?enum\s+\w+\s*\{/dm,
  'a parameter property': /\bconstructor\s*\((?:[^()]*,)?\s*(?:private|public|protected|readonly)\s+\w/d,
};

interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/**
 * @param provided the names that the plumbing exports
 * @returns statements that end by returning the class `Raft`
 * @throws SourceProblem
 */
export function compileTypeScript(source: string, provided: readonly string[]): string {
  for (const [what, pattern] of Object.entries(notErasable)) {
    const end = pattern.exec(source)?.indices?.[0]?.[1];
    if (end !== undefined)
      throw new SourceProblem(
        `Node cannot run ${what}. Use plain fields and unions of strings.`,
        source.slice(0, end).split('\n').length,
      );
  }
  const { script, program } = parsed(source);
  const { edits, imports, exported } = linkModule(program, provided);
  let body = script;
  for (const { start, end, text } of [...edits, ...pollInLoops(program)].sort((a, b) => b.start - a.start))
    body = body.slice(0, start) + text + script.slice(start, end).replace(/[^\n]/g, '') + body.slice(end);
  return `'use strict';${imports.join('')}${body}\nreturn ${exported};`;
}

function parsed(source: string): { readonly script: string; readonly program: Program } {
  try {
    const options = { disableESTransforms: true, keepUnusedImports: true };
    const script = transform(source, { transforms: ['typescript'], ...options }).code;
    return {
      script,
      program: parse(script, { ecmaVersion: 'latest', sourceType: 'module', locations: true }),
    };
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    const [, message = error.message, line] = /^(.*) \((\d+):\d+\)$/s.exec(error.message) ?? [];
    throw new SourceProblem(`SyntaxError: ${message}`, line === undefined ? undefined : Number(line));
  }
}

const nameOf = (node: Identifier | Literal): string =>
  node.type === 'Identifier' ? node.name : String(node.value);
const problemAt = (node: Node, message: string): SourceProblem =>
  new SourceProblem(message, node.loc?.start.line);

/** Replaces the imports with constants, and removes the keyword `export`. */
function linkModule(program: Program, provided: readonly string[]) {
  const edits: Edit[] = [];
  const imports: string[] = [];
  let exported: string | undefined;
  for (const node of program.body) {
    const { start, end } = node;
    if (node.type === 'ImportDeclaration') {
      if (!plumbingPath.test(nameOf(node.source)))
        throw problemAt(node, `In the browser, raft.ts can import only './plumbing/index.ts'.`);
      for (const specifier of node.specifiers) {
        const name = specifier.type === 'ImportSpecifier' ? nameOf(specifier.imported) : 'default';
        const isWhole = specifier.type === 'ImportNamespaceSpecifier';
        if (!isWhole && !provided.includes(name))
          throw problemAt(
            specifier,
            `The plumbing has no value named ${name}. If it is a type, import it with "import type".`,
          );
        imports.push(`const ${specifier.local.name}=${scope.plumbing}${isWhole ? '' : `.${name}`};`);
      }
      edits.push({ start, end, text: ';' });
    } else if (node.type === 'ExportNamedDeclaration' && !node.source) {
      const { declaration, specifiers } = node;
      const listed = specifiers.find((specifier) => nameOf(specifier.exported) === 'Raft');
      if (listed !== undefined) exported = nameOf(listed.local);
      if (declaration?.type === 'ClassDeclaration' && declaration.id.name === 'Raft') exported = 'Raft';
      edits.push({ start, end: declaration?.start ?? end, text: ';' });
    } else if (node.type.startsWith('Export'))
      throw problemAt(node, 'Export only names of this file, as in "export class Raft".');
  }
  if (exported === undefined) throw new SourceProblem('raft.ts must have "export class Raft".', undefined);
  return { edits, imports, exported };
}

function pollInLoops(program: Program): Edit[] {
  const edits: Edit[] = [];
  const insert = (at: number, text: string): number => edits.push({ start: at, end: at, text });
  // The call goes on the loop's own line, which the error then names.
  const beforeTest = ({ test }: { readonly test: Node }): number => insert(test.start, `${scope.poll}(),`);
  const beforeBody = ({ body }: { readonly body: Node }): number =>
    insert(body.start, `if(${scope.poll}());else `);
  walk(program, {
    WhileStatement: beforeTest,
    DoWhileStatement: beforeTest,
    ForStatement: beforeBody,
    ForInStatement: beforeBody,
    ForOfStatement: beforeBody,
  });
  return edits;
}
