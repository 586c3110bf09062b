import { z } from 'zod';
import { FileError, type Problem } from '../../support/file-error.ts';
import { usage } from '../../support/lab-error.ts';
import { whyIncompatible, whyUnfit } from '../../scenario/fits-cluster.ts';
import { LocatedDocument, type Path } from './located-document.ts';
import {
  endedBy,
  faultTraits,
  followsEvents,
  isTriggered,
  namedNodes,
  planSchema,
  runsAlone,
  stepNamed,
  targetsOf,
  type Plan,
} from './plan.ts';
import { parsePlanned, plannedFaults } from './scenario/plan-scenarios.ts';
import { migratePlan, storedPlanSchema, type StoredPlan } from '../migrate/plan.ts';

/**
 * Every field of a plan file is optional. A field that is present overrides the value from the generated
 * plan.
 */
const planFileSchema = storedPlanSchema.extend({ workload: planSchema.shape.workload.partial() }).partial();
type PlanFile = z.infer<typeof planFileSchema>;

export class PlanError extends FileError {
  constructor(file: string, problems: readonly Problem[]) {
    super(file, problems, 'The fields of a plan are described in docs/reference/plan.md.');
  }
}

/**
 * Parses a plan from YAML or JSON, and fills in omitted fields from `base`.
 * @param file the file name for error messages
 * @throws PlanError listing every invalid line
 */
export function readPlan(text: string, file: string, base: Plan): Plan {
  const document = new LocatedDocument(text, 'plan');
  const parsed = document.parse(planFileSchema);
  if ('problems' in parsed) throw new PlanError(file, parsed.problems);
  const plan = migratePlan(complete(parsed.data, base));
  const problems = [...tooShort(parsed.data, plan), ...contradictions(plan)].map(({ path, message }) =>
    document.problemAt(path, message),
  );
  if (problems.length > 0) throw new PlanError(file, problems);
  return plan;
}

/**
 * Reports a duration that is suspiciously short. The user probably meant seconds, as in other tools, and a
 * run of five milliseconds would pass without testing anything. A file that sets every field is exempt,
 * because the lab itself writes such files. Their duration can be very short if the run stopped at a
 * violation.
 */
function tooShort(file: PlanFile, { durationMs, electionMs }: Plan): { path: Path; message: string }[] {
  const [, electionMax] = electionMs;
  if (durationMs >= electionMax || storedPlanSchema.safeParse(file).success) return [];
  const message = `a run of ${durationMs} milliseconds is shorter than an election timeout (${electionMax} ms); did you mean ${durationMs * 1_000}?`;
  return [{ path: ['durationMs'], message }];
}

function complete(file: PlanFile, base: Plan): StoredPlan {
  const stated = (fields: object = {}) =>
    Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
  const plan: StoredPlan = { ...base, ...stated(file) };
  // The optional settings of the base's workload do not carry over to another one.
  const { name, rate, concurrency, keys } = base.workload;
  if (file.workload !== undefined)
    plan.workload = { name, rate, concurrency, keys, ...stated(file.workload) };
  if (file.nodes !== undefined && file.voters === undefined) plan.voters = file.nodes;
  if (file.schedule !== undefined && file.scenarios === undefined) delete plan.scenarios;
  if (file.scenarios !== undefined && file.schedule === undefined) plan.schedule = [];
  // The coverage requirements of the base plan only apply to its own schedule and duration.
  const isOther = (file.schedule ?? file.scenarios ?? file.durationMs) !== undefined;
  if (isOther && file.coverage === undefined) plan.coverage = stepNeeds(plan.schedule);
  return plan;
}

/**
 * Returns the default coverage requirements of a schedule: each of its fault kinds must occur, and one
 * operation must succeed.
 */
export function stepNeeds(schedule: Plan['schedule']): Plan['coverage'] {
  const kinds = [...new Set(schedule.map(({ fault }) => fault.kind))].sort();
  return [
    { name: 'operations-ok', atLeast: 1 },
    ...kinds.map((kind) => ({ name: `fault:${kind}`, atLeast: 1 })),
  ];
}

/**
 * Validates a plan from any source before it runs on a real cluster.
 * @throws LabError `usage` naming the first problem
 */
export function requireValidPlan(plan: Plan): void {
  const [problem] = planSchema.safeParse(plan).error?.issues ?? contradictions(plan);
  if (problem !== undefined)
    throw usage(
      `The plan is not valid, so the run was not started: ${problem.path.join('.')}: ${problem.message}. The fields of a plan are described in docs/reference/plan.md.`,
    );
}

/** Returns the inconsistencies between fields of a plan, which the schema cannot express. */
export function contradictions(plan: Plan): { path: Path; message: string }[] {
  const found: { path: Path; message: string }[] = [];
  const report = (path: Path, message: string) => found.push({ path, message });
  const [electionMin, electionMax] = plan.electionMs;
  if (new Set(plan.nodes).size < plan.nodes.length) report(['nodes'], 'two nodes have the same name');
  if (plan.nodes.some((node) => node === '.' || node === '..'))
    report(['nodes'], 'a node cannot be named . or .., because its folder is named after it');
  const unknownVoters = plan.voters.filter((voter) => !plan.nodes.includes(voter));
  if (unknownVoters.length > 0)
    report(['voters'], `${unknownVoters.join(', ')} is not one of the nodes ${plan.nodes.join(', ')}`);
  if (electionMin > electionMax)
    report(
      ['electionMs'],
      `the shortest timeout (${electionMin}) is longer than the longest (${electionMax})`,
    );
  if (plan.heartbeatMs >= electionMin)
    report(['heartbeatMs'], `must be shorter than the shortest election timeout (${electionMin})`);
  if (plan.recoverWithinMs < 10 * electionMax)
    report(['recoverWithinMs'], `must be at least 10 × the longest election timeout (${10 * electionMax})`);
  if (plan.workload.file !== undefined && plan.workload.name !== 'custom')
    report(['workload', 'file'], 'only applies to a workload whose name is custom');
  const invalid = scenarioProblems(plan);
  if (invalid.length > 0) return [...found, ...invalid];
  const kinds = plannedFaults(plan).map(({ kind }) => kind);
  const conflict = whyIncompatible(plan.othersChangeVoters === true ? [...kinds, 'membership'] : kinds);
  const damage = plan.schedule.findIndex(({ fault }) => fault.kind === 'corrupt');
  if (conflict !== undefined) report(damage < 0 ? ['scenarios'] : ['schedule', damage, 'fault'], conflict);
  const ids = new Set<string>();
  const roundOf = new Map<string, string | undefined>();
  let previousMs = 0;
  plan.schedule.forEach((step, i) => {
    const at: Path = ['schedule', i];
    if (ids.has(step.id)) report([...at, 'id'], `the id "${step.id}" is used by two steps`);
    for (const [field, target] of targetsOf(step.fault)) {
      const like = stepNamed(target);
      if (like !== undefined && !ids.has(like))
        report([...at, 'fault', field], `no earlier step has the id "${like}"`);
      if (target.startsWith('event:') && !followsEvents(step))
        report([...at, 'fault', field], `${target} only applies to a triggered step; add the field on`);
      for (const name of namedNodes(target).filter((node) => !plan.nodes.includes(node)))
        report([...at, 'fault', field], `${name} is not one of the nodes ${plan.nodes.join(', ')}`);
    }
    ids.add(step.id);
    roundOf.set(step.id, step.round);
    if (step.round === undefined && step.next !== undefined)
      report([...at, 'next'], 'only applies to a step of a round; add the field round');
    if (
      step.round !== undefined &&
      ((step.on ?? step.when ?? step.anewEveryMs) !== undefined || runsAlone(step.fault))
    )
      report([...at, 'round'], 'a round cannot have on, when, anewEveryMs, or a fault that must run alone');
    for (const id of endedBy(step).filter((ended) => roundOf.get(ended) !== step.round))
      report([...at, 'next'], `no step of this round so far has the id "${id}"`);
    if (isTriggered(step) && (step.afterMs > 0 || step.when !== undefined || step.anewEveryMs !== undefined))
      report([...at, 'on'], 'a triggered step must have afterMs 0, and neither when nor anewEveryMs');
    if (step.until !== undefined && !isTriggered(step))
      report([...at, 'until'], 'only applies to a triggered step; add the field on');
    if (step.afterMs < previousMs)
      report(
        [...at, 'afterMs'],
        `${step.afterMs} is earlier than the previous step (${previousMs}); sort the steps by afterMs`,
      );
    previousMs = step.afterMs;
    if (!isTriggered(step) && step.afterMs + step.forMs > plan.durationMs) {
      report(
        [...at, 'forMs'],
        `the step ends ${step.afterMs + step.forMs} ms after the start, but the run lasts only ${plan.durationMs} ms (durationMs)`,
      );
    }
    if (step.anewEveryMs !== undefined && step.fault.kind !== 'partition')
      report([...at, 'anewEveryMs'], `only applies to a partition, not to ${step.fault.kind}`);
    const { forMsMax = Infinity } = faultTraits[step.fault.kind];
    if (step.forMs > forMsMax) report([...at, 'forMs'], `${step.fault.kind} can last at most ${forMsMax} ms`);
    const refused = whyUnfit(step.fault, plan.nodes.length);
    if (refused !== undefined) report([...at, 'fault'], refused);
  });
  return found;
}

function scenarioProblems(plan: Plan): { path: Path; message: string }[] {
  const found: { path: Path; message: string }[] = [];
  const timed = new Set(plan.schedule.flatMap((step) => (step.on === undefined ? step.id : [])));
  const [names, prefixes] = [new Set<string>(), new Set<string>()];
  for (const [at, planned] of (plan.scenarios ?? []).entries()) {
    const report = (field: string, message: string) =>
      found.push({ path: ['scenarios', at, field], message });
    const { name, before } = planned;
    if (names.has(name)) report('name', `two scenarios are named "${name}"`);
    names.add(name);
    if (before !== undefined && !timed.has(before))
      report('before', `no step with a fixed time has the id "${before}"`);
    try {
      const { idPrefix } = parsePlanned(planned, plan, at);
      if (prefixes.has(idPrefix) || timed.has(`${idPrefix}1`))
        report('idPrefix', `another fault has the id "${idPrefix}1"; choose another prefix`);
      prefixes.add(idPrefix);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      for (const { line, message } of error.problems)
        report('text', line === undefined ? message : `line ${line}: ${message}`);
    }
  }
  return found;
}
