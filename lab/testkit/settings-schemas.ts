/** The schemas of the settings that the testkit's functions take. */
import * as z from 'zod';
import { features } from '../formats/plan/features.ts';
import { durationMsMax, planSchema } from '../formats/plan/plan.ts';
import { isScenarioFile } from '../formats/plan/scenario/scenario-file.ts';
import { intendedName } from '../support/similar-names.ts';
import { callback, isText, matching, options, plainObject, text } from './argument-schemas.ts';
import { describeIssue } from './check-arguments.ts';
import type { ConformanceSettings } from './run-conformance-tests.ts';
import type { PlanSettings } from './run-plan.ts';
import type { WorkloadSettings } from './run-workload.ts';
import type { ScriptedScenario } from './scenario.ts';
import type { ClusterSettings } from './start-cluster.ts';

/** A schema for every field of an interface, so that the compiler reports a setting that lacks one. */
type Fields<Settings> = Record<keyof Settings, z.ZodType>;

const { rate, concurrency, keys } = planSchema.shape.workload.shape;
const nodeCount = z.int().min(1).max(15);
const isTextOrObject = (value: unknown): boolean => isText(value) || plainObject.safeParse(value).success;
const adapter = matching('the name or the file of an adapter, or an adapter', isTextOrObject);
const workload = matching('the name or the file of a workload, or a workload', isTextOrObject);

const clusterFields = {
  cluster: z.enum(['process', 'docker', 'auto']),
  command: matching('a command line or an array of strings', (value) =>
    Array.isArray(value)
      ? isText(value[0]) && value.every((word) => typeof word === 'string')
      : isText(value),
  ),
  folder: text,
  reference: z.boolean(),
  course: text,
  hint: text,
  image: text,
  compose: text,
  mutant: z.string(),
  variant: z.string(),
  adapter,
  env: plainObject.pipe(z.object({}).catchall(z.string().optional())),
  seed: planSchema.shape.seed,
  out: z.string(),
  keepGoing: z.boolean(),
  expectedFailures: text,
  nodes: nodeCount,
  spares: z.int().min(0).max(15),
} satisfies Fields<ClusterSettings>;

/** The settings that select the user's own node. Without any of them, the reference node is tested. */
const ownNodeFields = ['command', 'image', 'compose', 'course', 'folder'];

/**
 * The settings of a function that starts a node. They include those of `startCluster` even if the function needs
 * only some, so that tests can share one object.
 */
export function nodeSettings(ownFields: Readonly<Record<string, z.ZodType>>): z.ZodType {
  return plainObject
    .superRefine((value, context) => {
      const settings = value as Readonly<Record<string, unknown>>;
      const unset = ownNodeFields.find((field) => field in settings && settings[field] === undefined);
      if (unset === undefined) return;
      if ([...ownNodeFields, 'reference', 'mutant', 'variant'].some((field) => Boolean(settings[field])))
        return;
      context.addIssue({
        code: 'custom',
        path: [unset],
        message:
          'is undefined, so the reference node would be tested in place of yours. Check the variable that it comes from, or omit the setting',
      });
    })
    .pipe(z.strictObject({ ...clusterFields, ...ownFields }).partial())
    .optional();
}

/** The settings that only `runPlan` or `runConformanceTests` uses. A shared object may contain them. */
export const specialFields = { rate, workload, only: z.string(), thorough: z.boolean() } satisfies Fields<
  Omit<PlanSettings & ConformanceSettings, keyof ClusterSettings>
>;

export const workloadSettings = options({
  durationMs: z.number().min(0).max(durationMsMax),
  during: callback,
  workload,
  rate,
  concurrency,
  keys,
} satisfies Fields<WorkloadSettings>);

const scenarioFields = {
  name: text,
  nodes: nodeCount.optional(),
  features: z.array(z.enum(features)).optional(),
  catches: z.string().optional(),
  run: callback,
} satisfies Fields<ScriptedScenario>;

/** A scenario may be an object with further fields of its own, unless one looks like a misspelled field. */
const scenarioObject = z.looseObject(scenarioFields).superRefine((value, context) => {
  const absent = Object.keys(scenarioFields).filter((field) => !(field in value));
  for (const key of Object.keys(value)) {
    const intended = intendedName(key, absent);
    if (intended !== undefined)
      context.addIssue({ code: 'custom', message: `unknown field '${key}'. Did you mean '${intended}'?` });
  }
});

const scenarioPath = matching('a scenario, or the path of a .scenario file', (value) =>
  isScenarioFile(String(value)),
);

/** A union would not say which field is wrong. */
export const scenario = z.unknown().superRefine((value, context) => {
  const { error } = (typeof value === 'string' ? scenarioPath : scenarioObject).safeParse(value, {
    error: describeIssue,
  });
  for (const { path, message } of error?.issues ?? []) context.addIssue({ code: 'custom', path, message });
});
