/** A compiled scenario (docs/reference/scenario-files.md), as a plan stores it. Its faults are the steps of one round. */
import * as z from 'zod';
import { features } from '../features.ts';
import { eventNames } from '../../../scenario/event-names.ts';
import { positiveMs } from '../../../scenario/fault.ts';

/** The words for nodes that every scenario knows. They are resolved again on each line. */
export const roleNames = ['leader', 'followers', 'all'] as const;

/** What `let` can name. */
export const selectors = [
  'leader',
  'followers',
  'minority',
  'voters',
  'spare',
  'sender',
  'receiver',
] as const;

/** What a status shows about a node. */
export const nodeStates = ['leads', 'has-uncommitted', 'has-snapshot', 'catches-up'] as const;

export const clusterStates = ['leader', 'no-leader', 'changing', 'done', 'responses'] as const;

/** Names of the scenario, roles or nodes, joined by `+`. */
const nodes = z.string().min(1);

const action = <Kind extends string, Fields extends z.ZodRawShape>(kind: Kind, fields: Fields) =>
  z.strictObject({
    kind: z.literal(kind),
    line: z.int().min(1).optional(),
    /** Whether the scenario goes on if the action does not succeed. */
    isOptional: z.literal(true).optional(),
    ...fields,
  });

const operation = {
  f: z.enum(['read', 'write']),
  at: nodes,
  key: z.string().optional(),
  value: z.string().optional(),
};

const actionSchema = z.discriminatedUnion('kind', [
  action('let', {
    name: z.string(),
    selector: z.enum(selectors),
    count: z.int().min(1).optional(),
    except: nodes.optional(),
  }),
  action('inject', { step: z.string() }),
  action('end', { steps: z.array(z.string()) }),
  action('sleep', { ms: positiveMs }),
  action('wait', {
    until: z.enum([...eventNames, ...nodeStates, ...clusterStates, 'prints', 'traffic']),
    nodes: nodes.optional(),
    pattern: z.string().refine(isPattern, 'is not a regular expression').optional(),
    bytes: z.int().min(1).optional(),
    withinMs: positiveMs.optional(),
  }),
  /** Repeats an operation until it succeeds. */
  action('perform', operation),
  /** Sends operations once, and does not wait for their responses. */
  action('send', { ...operation, count: z.int().min(1).max(1_000), bytes: z.int().min(1).optional() }),
  action('read-back', {}),
  action('converge', {}),
]);

export type ScenarioAction = z.infer<typeof actionSchema>;
export type ActionOf<Kind extends ScenarioAction['kind']> = Extract<ScenarioAction, { kind: Kind }>;

export const scenarioSchema = z.strictObject({
  name: z.string().min(1).max(64),
  /** The text from which the actions were compiled. */
  text: z.string(),
  /** Set if every default run has this scenario, whatever its seed. */
  isCore: z.literal(true).optional(),
  /** The scenario is skipped if the nodes lack one of these features. */
  features: z.array(z.enum(features)),
  actions: z.array(actionSchema),
});

export type PlannedScenario = z.infer<typeof scenarioSchema>;

export function isPattern(source: string): boolean {
  try {
    return new RegExp(source).source !== '';
  } catch {
    return false;
  }
}

/** Returns the comment on the first line, or else the name. */
export function titleOf({ name, text }: PlannedScenario): string {
  return /^# *(\S.*)/.exec(text)?.[1] ?? name;
}

export function lineText({ text }: PlannedScenario, line: number): string {
  return text.split('\n')[line - 1]?.trim() ?? '';
}

/** Returns a reference such as `line 7 (write x)`. */
export function quoteLine(scenario: PlannedScenario, line: number): string {
  return `line ${line} (${lineText(scenario, line)})`;
}
