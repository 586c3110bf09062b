/** Selects a workload, and loads and validates a user's own. An error in it is a usage error, never a verdict. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Workload, WorkloadRun } from '@raft-lab/workloads';
import * as z from 'zod';
import { workloadNames, type Plan } from '../../formats/plan/plan.ts';
import { messageOf, usage } from '../../support/lab-error.ts';
import { intendedName } from '../../support/similar-names.ts';
import { contractValueBytesMax } from './active-workload.ts';
import { confinedWorkload } from './confined/confined-workload.ts';

const method = z.custom((given) => typeof given === 'function', 'expected a function');
const key = z
  .string()
  .regex(/^(?!\.\.?$)[\w.-]{1,256}$/, 'a key is 1-256 characters of A-Z a-z 0-9 . _ -')
  .refine((text) => !text.startsWith('raft-lab-'), 'keys that start with raft-lab- are reserved');
const value = z
  .string()
  .refine(
    (text) => text.isWellFormed() && Buffer.byteLength(text) <= contractValueBytesMax,
    'a value is at most 64 KiB of UTF-8',
  );
const workloadSchema = z.object({ name: z.string().min(1), start: method });
/** What each method must return. */
const resultSchemas = {
  start: z.object({
    next: method,
    completed: method.optional(),
    finalReads: method.optional(),
    check: method.optional(),
  }),
  next: z.discriminatedUnion('f', [
    z.object({ f: z.literal('read'), key }),
    z.object({ f: z.literal('write'), key, value }),
    z.object({ f: z.literal('cas'), key, from: value.nullable(), to: value }),
  ]),
  completed: z.unknown(),
  finalReads: z.array(key),
  check: z.array(z.object({ message: z.string(), operations: z.array(z.int().min(0)).optional() })),
};

/**
 * Returns a plan's settings with another workload.
 * @param source the name of a built-in workload, the path of a module that exports `workload`, or a workload
 */
export function selectWorkload(
  { file: _, isConfined: _isConfined, ...settings }: Plan['workload'],
  source: string | Workload,
): Plan['workload'] {
  if (typeof source !== 'string') return { ...settings, name: 'custom' };
  const name = workloadNames.find((each) => each === source);
  if (name !== undefined) return { ...settings, name };
  if (existsSync(source)) return { ...settings, name: 'custom', file: resolve(source) };
  throw usage(
    `There is no workload "${source}". Choose ${workloadNames.join(' or ')}, or give the path of your own module (docs/reference/workloads.md).`,
  );
}

/** Returns the custom workload of a plan, or undefined if its workload is built in. */
export async function loadWorkload(
  { name, file, isConfined }: Plan['workload'],
  given?: string | Workload,
): Promise<Workload | undefined> {
  if (name !== 'custom') return undefined;
  if (typeof given === 'object') return validated(given, 'The setting "workload"');
  if (file === undefined)
    throw usage(
      'The plan has a custom workload, but names no file. Run its test again, or use test --plan with --workload FILE.',
    );
  const loading =
    isConfined === true
      ? confinedWorkload(file).then((workload) => ({ workload }))
      : (import(pathToFileURL(file).href) as Promise<{ readonly workload: Workload }>);
  const exported = await loading.catch((error: unknown) => {
    throw usage(`The workload ${file} cannot be loaded: ${messageOf(error)}`);
  });
  return validated(exported.workload, `The export "workload" of ${file}`, exported);
}

function validated(workload: Workload, origin: string, exported: object = {}): Workload {
  requireShape(workloadSchema, workload, origin);
  const { name } = workload;
  return {
    name,
    start(options): WorkloadRun {
      const run = call(name, 'start', () => workload.start(options));
      rejectIgnored(name, run, [run, workload, exported]);
      const used = new Set<string>();
      const check = run.check?.bind(run);
      return {
        next(client) {
          const request = call(name, 'next', () => run.next(client));
          used.add(request.key);
          return request;
        },
        completed: (request, completion) =>
          call(name, 'completed', () => run.completed?.(request, completion)),
        finalReads: () => call(name, 'finalReads', () => run.finalReads?.() ?? [...used]),
        ...(check && { check: (operations) => call(name, 'check', () => check(operations)) }),
      };
    },
  };
}

/** Rejects a method that is misspelt or misplaced. Other unknown fields may be the workload's own state. */
function rejectIgnored(workload: string, run: WorkloadRun, holders: readonly object[]): void {
  const missing = (['completed', 'finalReads', 'check'] as const).filter((name) => run[name] === undefined);
  for (const holder of holders)
    for (const field of fieldsOf(holder)) {
      const intended = intendedName(field, missing);
      if (intended !== undefined && hasCode(Reflect.get(holder, field)))
        throw usage(
          `The workload "${workload}" has "${field}", which the lab would never call. Return it from start() as the method ${intended}, or give it another name. See docs/reference/workloads.md.`,
        );
    }
}

/** Includes the methods of a class. */
function fieldsOf(holder: object | null): string[] {
  return holder === null
    ? []
    : [...Object.getOwnPropertyNames(holder), ...fieldsOf(Reflect.getPrototypeOf(holder))];
}

function hasCode(given: unknown): boolean {
  const parts: unknown[] = typeof given === 'object' && given !== null ? Object.values(given) : [given];
  return parts.some((part) => typeof part === 'function');
}

function call<Result>(workload: string, name: keyof typeof resultSchemas, invoke: () => Result): Result {
  const where = `${name}() of the workload "${workload}"`;
  let result: Result;
  try {
    result = invoke();
  } catch (error) {
    throw usage(`${where} threw an error: ${messageOf(error)}`);
  }
  if (result instanceof Promise) {
    result.catch(() => undefined);
    throw usage(`${where} returned a promise. Make it synchronous.`);
  }
  requireShape(resultSchemas[name], result, `The result of ${where}`);
  return result;
}

function requireShape(schema: z.ZodType, given: unknown, subject: string): void {
  const issue = schema.safeParse(given).error?.issues[0];
  if (issue === undefined) return;
  const field = issue.path.length === 0 ? '' : ` at ${issue.path.join('.')}`;
  throw usage(`${subject} is not valid${field}: ${issue.message}. See docs/reference/workloads.md.`);
}
