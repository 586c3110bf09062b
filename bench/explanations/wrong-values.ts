/** The operator `wrong-value`: reads the node's latest state in place of a term, an index or a configuration. */
import ts from 'typescript';
import type { Change } from '../mutation/typescript-edits.ts';

/** The first pattern that matches an expression gives its replacement. */
const replacements: readonly (readonly [RegExp, string])[] = [
  [
    /^(?:(?:request|response|entry|this\.snapshot)\.(?:term|\w+Term)|this\.termAt\(.*\))$/,
    'this.currentTerm',
  ],
  [/^request\.lastIncludedIndex$/, 'this.snapshot.index'],
  [/^this\.lastIndex\(\)$/, 'this.commitIndex'],
  [
    /^(?:request\.(?:\w+Index|leaderCommit)|this\.(?:commitIndex|lastApplied|snapshot\.index))$/,
    'this.lastIndex()',
  ],
  [/^(?:this\.configAt\(.*\)|(?:request|this\.snapshot)\.configuration)$/, 'this.config'],
  [/^sentAt$/, 'now()'],
  [/^Math\.min$/, 'Math.max'],
  [/^Math\.max$/, 'Math.min'],
];

export function wrongValues(node: ts.Node): Change[] {
  if (!ts.isExpression(node) || !isRead(node)) return [];
  const [, replacement] = replacements.find(([pattern]) => pattern.test(node.getText())) ?? [];
  return replacement === undefined ? [] : [['wrong-value', node, replacement]];
}

function isRead(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isBinaryExpression(node) || ts.isParameter(parent)) return false;
  return !(
    ts.isBinaryExpression(parent) &&
    parent.left === node &&
    /^\+?=$/.test(parent.operatorToken.getText())
  );
}
