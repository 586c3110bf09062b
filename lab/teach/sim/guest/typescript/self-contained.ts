/**
 * Tells whether a script only computes: it does no I/O, leaves no work for later, and changes nothing that it shares
 * with the lab. This guards against accidents in the user's own code. It is no sandbox.
 */
import type { AnyNode, Program } from 'acorn';
import { full as walk } from 'acorn-walk';

const harmlessGlobals = new Set([
  ...['undefined', 'NaN', 'Infinity', 'isNaN', 'isFinite', 'parseInt', 'parseFloat', 'structuredClone'],
  ...['Array', 'Boolean', 'Number', 'Object', 'String', 'Symbol', 'Map', 'Set', 'WeakMap', 'WeakSet'],
  ...['Error', 'RangeError', 'TypeError', 'JSON', 'Math', 'console'],
]);
const prototypeAccessors = new Set(['prototype', '__proto__', 'getPrototypeOf', 'constructor']);

export function isSelfContained(program: Program): boolean {
  let isContained = true;
  walk(program, (node) => {
    if (reachesOut(node)) isContained = false;
  });
  return isContained;
}

/** A local variable with the name of a global counts too, which costs only speed. */
const isGlobal = (node: AnyNode): boolean => node.type === 'Identifier' && node.name in globalThis;

function reachesOut(node: AnyNode): boolean {
  switch (node.type) {
    case 'Identifier':
      return isGlobal(node) && !harmlessGlobals.has(node.name);
    case 'MemberExpression':
      return node.property.type === 'Identifier' && prototypeAccessors.has(node.property.name);
    case 'AssignmentExpression':
      return isGlobal(node.left.type === 'MemberExpression' ? node.left.object : node.left);
    case 'ImportDeclaration':
      return node.source.value !== './plumbing/index.ts';
    case 'ImportExpression':
    case 'MetaProperty':
    case 'AwaitExpression':
      return true;
    case 'Literal':
      // No hook can interrupt a regular expression that backtracks.
      return node.regex !== undefined;
    default:
      return 'async' in node && node.async;
  }
}
