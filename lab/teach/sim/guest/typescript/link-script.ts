/** Turns raft.ts, without its types, into the body of a function with the same line numbers. */
import type { Identifier, Literal, Node, Program } from 'acorn';
import { simple as walk } from 'acorn-walk';
import { applyEdits, insertion, scope, type ScriptEdit, type ParsedScript } from './script-edits.ts';
import { SourceProblem } from './source-problem.ts';
import { exposePrivateFields } from './trace-script.ts';

const plumbingPath = /^\.\/plumbing\/[\w-]+\.ts$/;

/**
 * @param provided the names that the plumbing exports
 * @returns statements that end by returning the class `Raft`
 * @throws SourceProblem
 */
export function linkScript({ script, program }: ParsedScript, provided: readonly string[]): string {
  const { edits, imports, exported } = linkModule(program, provided);
  const body = applyEdits(script, [...edits, ...addHooks(program), ...exposePrivateFields(program)]);
  return `'use strict';${imports.join('')}${body}\nreturn ${exported};`;
}

const nameOf = (node: Identifier | Literal): string =>
  node.type === 'Identifier' ? node.name : String(node.value);
const problemAt = (node: Node, message: string): SourceProblem =>
  new SourceProblem(message, node.loc?.start.line);

/** Replaces the imports with constants, and removes the keyword `export`. */
function linkModule(program: Program, provided: readonly string[]) {
  const edits: ScriptEdit[] = [];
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

function addHooks(program: Program): ScriptEdit[] {
  const edits: ScriptEdit[] = [];
  const insert = (at: number, text: string): number => edits.push(insertion(at, text));
  // The call goes on the loop's own line, which the error then names.
  const beforeTest = ({ test }: { readonly test: Node }): number => insert(test.start, `${scope.onLoop}(),`);
  const beforeBody = ({ body }: { readonly body: Node }): number =>
    insert(body.start, `if(${scope.onLoop}());else `);
  walk(program, {
    WhileStatement: beforeTest,
    DoWhileStatement: beforeTest,
    ForStatement: beforeBody,
    ForInStatement: beforeBody,
    ForOfStatement: beforeBody,
    Function: ({ body, expression }) =>
      expression ? insert(body.start, `${scope.onCall}()?0:`) : insert(body.start + 1, `${scope.onCall}();`),
  });
  return edits;
}
