/** Adds calls of the starter's simulation/tracer.ts to a student's file. Only the replay of a failure runs the result. */
import type { AnyNode, Class, Function as FunctionNode, Node, Program } from 'acorn';
import { base, full, fullAncestor, simple } from 'acorn-walk';
import { applyEdits, insertion, parseScript, scope, type ScriptEdit } from './script-edits.ts';

const { tracer } = scope;
/** The methods of built-in types and of `Registers` that change an object. The student's own are traced inside. */
const mutators =
  /^(?:push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin|set|add|delete|clear|assign|call|apply|restore|(?:define|delete)Propert\w+)$/;
const loops = /^(?:For|ForIn|ForOf|While|DoWhile)Statement$/;

type Wrap = (range: Pick<Node, 'start' | 'end'>, before: string, after: string) => void;

/** @throws SyntaxError */
export function traceScript(script: string, file: string): string {
  const { program } = parseScript(script, { preserveParens: true });
  const [openings, closings]: [ScriptEdit[], ScriptEdit[]] = [[], []];
  // The walk visits inner nodes first, so each call wraps the earlier ones.
  const wrap: Wrap = ({ start, end }, before, after) => {
    openings.push(insertion(start, start === end ? before + after : before));
    if (start < end) closings.push(insertion(end, after));
  };
  const hook = (node: AnyNode): string =>
    `${tracer}.statement(${JSON.stringify(`${file}:${node.loc?.start.line}`)},${mayWrite(node)})`;
  fullAncestor(program, (node, _, ancestors) => {
    const result = resultOf(node, ancestors);
    // Unlike a call, an assignment also works with the tracer of a starter that records no results.
    if (result) wrap(result, `(${tracer}.result=(`, '))');
    if (node.type === 'IfStatement') wrap(node.test, `${tracer}.condition((`, '))');
    else if (
      node.type === 'WhileStatement' ||
      node.type === 'DoWhileStatement' ||
      node.type === 'ForStatement'
    ) {
      if (node.test) wrap(node.test, `(${hook(node.test)},${tracer}.condition((`, ')))');
      if ('update' in node && node.update && mayWrite(node.update))
        wrap(node.update, `(${hook(node.update)},`, ')');
    } else if (node.type === 'PropertyDefinition' && node.value && !node.static && isRaft(ancestors.at(-3)))
      wrap(node.value, `(${hook(node)},`, ')');
    else if (node.type === 'ClassBody' && isRaft(ancestors.at(-2)))
      wrap(inside(node), `#$watched=${tracer}.watch(this);`, '');
    else if ('params' in node) traceFunction(node, wrap, hook);
    const parent = ancestors.at(-2);
    if (parent === undefined || !isReported(node)) return;
    if (parent.type === 'BlockStatement' || parent.type === 'SwitchCase') wrap(node, `${hook(node)};`, '');
    else if (
      parent.type === 'IfStatement' ||
      (loops.test(parent.type) && 'body' in parent && parent.body === node)
    )
      wrap(node, `{${hook(node)};`, '}');
  });
  return applyEdits(script, [...closings, ...openings.toReversed(), ...exposePrivateFields(program)]);
}

const isRaft = (node: AnyNode | undefined): boolean =>
  node?.type === 'ClassDeclaration' && node.id?.name === 'Raft';
const inside = ({ start, end }: Node): Pick<Node, 'start' | 'end'> => ({ start: start + 1, end: end - 1 });

/** A `while` reports itself each time that it tests its condition. */
function isReported({ type }: AnyNode): boolean {
  return type === 'VariableDeclaration' || /(?<!Block|Empty|While)Statement$/.test(type);
}

/** Returns the expression that a node returns, unless its function is a callback such as that of `filter`. */
function resultOf(node: AnyNode, ancestors: readonly AnyNode[]): Node | null | undefined {
  const owner = ancestors.findLastIndex((each) => 'params' in each);
  if (ancestors[owner - 1]?.type === 'CallExpression') return undefined;
  if (node.type === 'ReturnStatement') return node.argument;
  return node.type === 'ArrowFunctionExpression' && node.expression ? node.body : undefined;
}

function traceFunction(node: AnyNode & FunctionNode, wrap: Wrap, hook: (node: AnyNode) => string): void {
  // Generators and async functions return to their caller before they end.
  if (node.generator || node.async) return;
  const { body } = node;
  const enter = `${tracer}.enter();try{`;
  const leave = `}catch(error){throw ${tracer}.threw(error)}finally{${tracer}.leave()}`;
  if (body.type !== 'BlockStatement') wrap(body, `{${enter}${hook(body)};return(`, `)${leave}}`);
  // An empty method is where the missing code belongs.
  else wrap(inside(body), !body.body.some(isReported) ? `${enter}${hook(body)};` : enter, leave);
}

/** Whether a statement can change a field by itself: without the statements and functions in it. */
function mayWrite(root: AnyNode): boolean {
  let writes = false;
  const skip = (): void => undefined;
  full(root, (node) => void (writes ||= isWrite(node)), { ...base, Function: skip, Statement: skip });
  return writes;
}

function isWrite(node: AnyNode): boolean {
  if (node.type === 'AssignmentExpression') return node.left.type !== 'Identifier';
  if (node.type === 'UpdateExpression') return node.argument.type !== 'Identifier';
  if (node.type === 'UnaryExpression') return node.operator === 'delete';
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression')
    return node.type === 'PropertyDefinition';
  const { computed, property } = node.callee;
  return computed || ('name' in property && mutators.test(property.name));
}

/** Gives each class with #private fields a method that returns them, for the starter's simulation/fields.ts. */
export function exposePrivateFields(program: Program): ScriptEdit[] {
  const edits: ScriptEdit[] = [];
  simple(program, {
    Class({ body }: Class) {
      const fields = body.body
        .flatMap((member) => (member.type === 'PropertyDefinition' && !member.static ? member.key : []))
        .flatMap((key) => (key.type === 'PrivateIdentifier' && key.name !== '$watched' ? `#${key.name}` : []))
        .map((name) => `...${name} in this&&{"${name}":this.${name}}`);
      const method = `;$privateFields(){return{...super.$privateFields?.(),${fields.join()}}}`;
      if (fields.length > 0) edits.push(insertion(body.end - 1, method));
    },
  });
  return edits;
}
