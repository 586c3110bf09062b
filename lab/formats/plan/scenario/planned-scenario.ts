/** A scenario as a plan stores it. */
import * as z from 'zod';

export const scenarioSchema = z.strictObject({
  name: z.string().min(1).max(64),
  /** The scenario's lines. The plan's fields take the place of its settings. */
  text: z.string(),
  /** Set if every default run has this scenario, whatever its seed. */
  isCore: z.literal(true).optional(),
  /**
   * Set if it runs only until such scenarios have filled the time up to `untilMs`, the following step, or else the
   * plan's duration. A plan has more of them than fit.
   */
  fillsTime: z.literal(true).optional(),
  untilMs: z.int().min(0).optional(),
  /** Set if the run can pass although the scenario misses its state. A search sums up the coverage of all its runs. */
  mayMiss: z.literal(true).optional(),
  /**
   * The start of the scenario's fault ids, which also seed its random choices. Default: `r1.` for the first,
   * and so on.
   */
  idPrefix: z.string().min(1).max(32).optional(),
  /** The id of the step that follows it. By default, it follows all steps. */
  before: z.string().optional(),
});

export type PlannedScenario = z.infer<typeof scenarioSchema>;

/** When the time is filled, this many more scenarios may run for each required kind of fault that has not occurred. */
export const attemptsPerKind = 3;

/** The last scenario of a long generated plan. */
export const quietPhaseName = 'quiet-phase';
/** The name, or the start of the name, of a scenario in which only the clients run. */
export const noFaultsName = 'no-faults';

export function episodeName(seed: number): string {
  return `episode-${seed}`;
}

export function isEpisode({ name }: Pick<PlannedScenario, 'name'>): boolean {
  return /^episode-\d/.test(name);
}

type Written = Pick<PlannedScenario, 'name' | 'text'>;

/** Graded plans contain the built-in scenarios with their comments, so these are reworded only when they are shown. */
const faultClauses = new Map([
  ['a kill', 'is killed'],
  ['a partition', 'is isolated'],
  ['a write and a kill', 'is killed after a write'],
  ['a write and a power cut', 'loses power after a write'],
  ['an election that needs it', 'is needed to elect a leader'],
  ['closed connections', 'loses its connections'],
]);

/** Returns the comment on the first line, or else the name. After the setting `shrunk`, the comment continues that word. */
export function titleOf({ name, text }: Written): string {
  const title = /^# *(\S.*)/.exec(text.replace(/^shrunk #/, '# Shrunk'))?.[1] ?? name;
  const [, state, fault = ''] = /^(a node .*); then (.*)$/.exec(title) ?? [];
  return faultClauses.has(fault) ? `${state}, and then ${faultClauses.get(fault)}` : title;
}

export function lineText({ text }: Written, line: number): string {
  return text.split('\n')[line - 1]?.trim() ?? '';
}

/** Returns a reference such as `line 7 (write x)`. */
export function quoteLine(scenario: Written, line: number): string {
  return `line ${line} (${lineText(scenario, line)})`;
}
