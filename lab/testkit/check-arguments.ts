/**
 * Checks the arguments of a call at run time, because most test runners check no types. An argument that was ignored
 * would let a test pass with another node or another fault than it asked for.
 */
import { inspect, types } from 'node:util';
import * as z from 'zod';
import { usage } from '../support/lab-error.ts';
import { intendedName } from '../support/similar-names.ts';
import { warnOnce } from './warn-once.ts';

export interface Signature {
  /** The schema of each parameter, in order. */
  readonly parameters: Readonly<Record<string, z.ZodType>>;
  /** The arguments of a correct call, for error messages. */
  readonly example: string;
  /** Settings of other functions, which may be in a shared object. They cause a warning, but no error. */
  readonly ignores?: readonly string[];
  /** Set if the function returns no promise, and so must throw its errors. */
  readonly isSync?: true;
  /** Set if the function must work under fake timers too. */
  readonly isCleanup?: true;
}

export const noArguments: Signature = { parameters: {}, example: '' };

/** Names that users know from the flags or from other tools, and that no edit distance would find. */
const synonyms: Readonly<Record<string, readonly string[]>> = {
  command: ['cmd', 'argv', 'args', 'exec', 'bin', 'binary'],
  folder: ['dir', 'directory', 'path', 'cwd'],
  nodes: ['size', 'count', 'nodeCount', 'voters', 'replicas'],
  durationMs: ['time', 'timeLimit', 'seconds', 'ms'],
  concurrency: ['clients'],
  env: ['environment'],
  out: ['output', 'outDir', 'store'],
  except: ['exclude', 'not'],
  others: ['from', 'to', 'peers'],
  target: ['node', 'nodes'],
  only: ['grep', 'filter', 'case', 'rule'],
};

/**
 * Returns the arguments that the function should get.
 * @throws LabError `usage` if one of them is malformed, has an unknown field, or is surplus
 */
export function checkArguments(name: string, signature: Signature, given: readonly unknown[]): unknown[] {
  const values = isFromIteration(given) ? given.slice(0, 1) : [...given];
  const parameters = Object.entries(signature.parameters);
  const surplus = values.slice(parameters.length).filter((value) => value !== undefined);
  const problems = parameters.flatMap(([parameter, schema], at) => {
    const { error } = schema.safeParse(values[at], { error: describeIssue });
    return (error?.issues ?? []).map(({ path, message }) => `${[parameter, ...path].join('.')}: ${message}`);
  });
  if (surplus.length > 0) problems.push(`surplus argument ${surplus.map(show).join(', ')}`);
  const lines = problems.map((problem) => `${name}: ${problem}${problem.endsWith('?') ? '' : '.'}`);
  if (lines.length > 0) throw usage([...lines, `Example: ${name}(${signature.example})`].join('\n'));
  for (const setting of signature.ignores ?? [])
    if (Reflect.get(Object(values[parameters.length - 1]), setting) !== undefined)
      warnOnce(`${name} ignores the setting ${setting}, which belongs to another function.`);
  return values;
}

/** Recognizes the arguments that `map` and `forEach` pass to a callback: an element, its key and the collection. */
function isFromIteration(values: readonly unknown[]): boolean {
  const [element, key, collection] = values;
  if (values.length !== 3) return false;
  if (types.isSet(collection)) return key === element && collection.has(element);
  return Array.isArray(collection) && typeof key === 'number' && collection[key] === element;
}

/** Words the issues for which the schema has no message of its own. Zod's wording remains for the rest. */
export function describeIssue(issue: z.core.$ZodRawIssue): string | undefined {
  if (issue.code === 'unrecognized_keys') {
    const known = issue.inst instanceof z.ZodObject ? Object.keys(issue.inst.shape) : [];
    const intended = issue.keys.flatMap((key) => intendedField(key, known) ?? []);
    const advice =
      intended.length === issue.keys.length
        ? `Did you mean ${intended.map(show).join(', ')}?`
        : `The fields are ${known.join(', ')}`;
    return `unknown field ${issue.keys.map(show).join(', ')}. ${advice}`;
  }
  if (issue.code === 'invalid_value') return notOneOf(issue.input, issue.values);
  if (issue.code === 'invalid_type')
    return mismatch(typeNames[issue.expected] ?? `a ${issue.expected}`, issue.input);
  if (issue.code === 'too_big') return mismatch(`at most ${issue.maximum}`, issue.input);
  if (issue.code === 'too_small' && issue.origin === 'number')
    return mismatch(`${issue.inclusive === true ? 'at least' : 'more than'} ${issue.minimum}`, issue.input);
  if (issue.code === 'invalid_union' && issue.discriminator !== undefined && 'options' in issue)
    return notOneOf(Reflect.get(Object(issue.input), issue.discriminator), issue.options as unknown[]);
  return undefined;
}

const typeNames: Readonly<Record<string, string>> = {
  int: 'an integer',
  array: 'an array',
  object: 'an object',
  record: 'an object',
};

export function mismatch(expected: string, value: unknown): string {
  return `expected ${expected}, but got ${show(value)}`;
}

export function notOneOf(value: unknown, allowed: readonly unknown[]): string {
  const intended = typeof value === 'string' ? intendedName(value, allowed.map(String)) : undefined;
  const problem = `${show(value)} is not one of ${allowed.join(', ')}`;
  return intended === undefined ? problem : `${problem}. Did you mean '${intended}'?`;
}

function intendedField(key: string, known: readonly string[]): string | undefined {
  return known.find((name) => synonyms[name]?.includes(key.replace(/^-+/, ''))) ?? intendedName(key, known);
}

function show(value: unknown): string {
  if (types.isPromise(value)) return 'a promise (is an await missing?)';
  return inspect(value, { depth: 0, breakLength: Infinity, maxArrayLength: 5, maxStringLength: 80 });
}
