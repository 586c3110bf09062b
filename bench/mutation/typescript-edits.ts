/** Lists the mutations of a TypeScript file. `go-edits` does the same for Go. */
import ts from 'typescript';
import type { Edit } from './edit.ts';

const flipped: Readonly<Record<string, string>> = {
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
  '===': '!==',
  '!==': '===',
};

export type Change = readonly [Edit['operator'], ts.Node, string];

/** @param more further operators */
export function typescriptEdits(file: string, source: string, more?: (node: ts.Node) => Change[]): Edit[] {
  const edits: Edit[] = [];
  function visit(node: ts.Node, outer: string): void {
    // A changed assertion is no bug of the algorithm.
    if (ts.isExpressionStatement(node) && node.getText().startsWith('assert')) return;
    const scope = (ts.isFunctionLike(node) ? node.name?.getText() : undefined) ?? outer;
    for (const [operator, target, replacement] of [...changesOf(node), ...(more?.(node) ?? [])])
      edits.push({ file, scope, operator, start: target.getStart(), end: target.end, replacement });
    node.forEachChild((child) => visit(child, scope));
  }
  visit(ts.createSourceFile(file, source, ts.ScriptTarget.Latest, true), '');
  return edits;
}

function changesOf(node: ts.Node): Change[] {
  if (ts.isExpressionStatement(node)) return [['delete-statement', node, '{}']];
  if (ts.isBinaryExpression(node)) return binaryChanges(node);
  if (!ts.isIfStatement(node)) return [];
  const isEarlyExit = node.elseStatement === undefined && endsInJump(node.thenStatement);
  return [
    ['drop-guard', node.expression, `(${node.expression.getText()}) ${isEarlyExit ? '&& false' : '|| true'}`],
  ];
}

function binaryChanges(node: ts.BinaryExpression): Change[] {
  const { left, right } = node;
  const sign = node.operatorToken.getText();
  if (sign in flipped)
    return [['flip-comparison', node, `${left.getText()} ${flipped[sign]} ${right.getText()}`]];
  if ((sign === '+' || sign === '-') && right.getText() === '1') return [['drop-one', right, '0']];
  if (sign !== '&&' && sign !== '||') return [];
  return [left, right]
    .filter((operand) => !ts.isBinaryExpression(operand) || operand.operatorToken.getText() !== sign)
    .map((operand) => ['drop-conjunct', operand, String(sign === '&&')]);
}

function endsInJump(statement: ts.Statement): boolean {
  const last = ts.isBlock(statement) ? (statement.statements.at(-1) ?? statement) : statement;
  return ts.isReturnStatement(last) || ts.isThrowStatement(last) || ts.isBreakOrContinueStatement(last);
}
