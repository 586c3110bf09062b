/** Turns the suites and the user's request into the stages of `verify`, in their order. */
import { adapterFor } from '../adapters/load-adapter.ts';
import { listed } from '../check/format.ts';
import type { NodeSpec } from '../cluster/node-spec.ts';
import { usage } from '../support/lab-error.ts';
import { withReruns } from './last-failure.ts';
import { asRequired, skippedStage } from './result.ts';
import type { StageGroups } from './run-stages.ts';
import { stageNames, type StageName } from './stage-names.ts';
import type { Stage } from './stage.ts';
import type { OpenSuite, Picked, StageRequest, Suite, SuiteCall } from './suite.ts';
import { clockFor, type LocalTestbed } from './testbed/testbed.ts';

/** The stage `cluster` has the headline of its run instead. */
const passShows: Readonly<Record<Exclude<StageName, 'cluster'>, string>> = {
  scenarios: 'Clusters came to no harm in situations that often expose bugs.',
  api: 'The nodes gave the expected responses to the requests of a client.',
  conformance: 'One node among fake peers violated no rule of Raft in these test cases.',
  'crash-points': 'One node kept what it had acknowledged at each crash point that was tried.',
  search: 'Runs with random faults found no new failure.',
  'course-tests': "None of the course's own tests failed.",
};

/**
 * The orders find a bug early. The test cases mostly wait, so they share the cores with the API checks. A cluster
 * needs all cores, and virtual time blocks this process, so those stages run alone.
 */
const orders: Readonly<Record<'real' | 'virtual', readonly (readonly StageName[])[]>> = {
  real: [['scenarios'], ['api', 'conformance', 'crash-points'], ['search'], ['course-tests'], ['cluster']],
  virtual: [
    ['scenarios'],
    ['conformance'],
    ['search'],
    ['course-tests'],
    ['api', 'crash-points'],
    ['cluster'],
  ],
};

const virtualStages: readonly StageName[] = ['scenarios', 'conformance', 'search', 'course-tests'];

/** A quick node's search goes on beyond its work, until the command has taken about four minutes. */
const defaultVerifyMs = 230_000;

export interface ResolvedRequest<Simulator> extends StageRequest {
  /** The stages that `--stage` and `--only` leave. Undefined if the user gave neither. */
  readonly named: readonly StageName[] | undefined;
  readonly picked: ReadonlyMap<Suite<Simulator>, Picked>;
}

/**
 * Needs no built node, so that a wrong name is reported before the build.
 * @param suites are offered the names of `--only` in this order
 * @throws LabError `usage` if `--only` selects nothing in the stages that were named
 */
export async function resolveRequest<Simulator>(
  suites: readonly Suite<Simulator>[],
  spec: NodeSpec,
  request: StageRequest,
): Promise<ResolvedRequest<Simulator>> {
  const { stages, only } = request;
  const picked = new Map<Suite<Simulator>, Picked>();
  // For the course's tests alone, `--only` is a pattern.
  if (only === undefined || stages?.join() === 'course-tests') return { ...request, named: stages, picked };
  let names = only.split(',').map((name) => name.trim());
  for (const suite of suites) {
    const own = names.length === 0 ? undefined : (await suite.load()).select?.(spec, names);
    if (own === undefined) continue;
    picked.set(suite, own);
    names = names.filter((name) => !own.names.includes(name));
  }
  const withTests = [...picked.values()].flatMap((own) => own.stages);
  const named = (stages ?? stageNames).filter((name) => withTests.includes(name));
  if (named.length > 0) return { ...request, named, picked };
  throw usage(
    stages === undefined
      ? `--only ${only} selects checks of the lab's HTTP API, which a store with an adapter does not have. Use --stage api.`
      : `--only ${only} selects nothing in --stage ${stages.join()}. Omit one of them.`,
  );
}

/** Loads the suites that apply, and returns their stages. */
export async function standardStages<Simulator>(
  suites: readonly Suite<Simulator>[],
  testbed: LocalTestbed<Simulator>,
  out: string,
  request: ResolvedRequest<Simulator>,
): Promise<StageGroups> {
  const { named, picked, searchMs } = request;
  const defaults = suites.flatMap((suite) => (suite.isDefault?.(testbed) === false ? [] : suite.stages));
  const names = named ?? defaults;
  const unselected = describeUnselected(
    stageNames.filter((name) => defaults.includes(name) && !names.includes(name)),
    request,
  );
  const clock = clockFor(testbed, { kind: 'case' }) ?? 'real';
  const endMs = (named ?? searchMs) === undefined ? performance.now() + defaultVerifyMs : undefined;
  const { adapter } = testbed.node.spec;
  const localReads = adapter === undefined ? undefined : (await adapterFor(adapter)).localReads;
  const stageOf = (name: StageName, { run }: OpenSuite): Stage => ({
    name,
    isVirtual: clock === 'virtual' && virtualStages.includes(name),
    async run(context, seed) {
      const timed = { ...context, endMs: context.isThorough === true ? undefined : endMs };
      const result = await run(name, timed, request.seed ?? seed);
      const shows = name === 'cluster' ? result.run?.results.headline : passShows[name];
      return {
        ...(named ? asRequired(result) : result),
        shows,
        unselected,
        ...(localReads && { localReads }),
      };
    },
  });

  const groups: Stage[][] = [];
  const followUps: Stage[][] = [];
  for (const group of orders[clock].map((all) => all.filter((name) => names.includes(name)))) {
    const started = Promise.withResolvers<undefined>();
    if (!group.includes('api')) started.resolve(undefined);
    const stages: Stage[] = [];
    for (const suite of suites) {
      const own = group.filter((name) => suite.stages.includes(name));
      if (own.length === 0) continue;
      const open = await openSuite(suite, {
        testbed,
        request,
        names: picked.get(suite)?.names,
        group,
        started,
      });
      stages.push(...own.map((name) => stageOf(name, open)));
      if (open.followUp !== undefined) followUps.push([open.followUp]);
    }
    if (stages.length > 0) groups.push(stages);
  }
  return isExact(request) ? groups : [...(await withReruns(testbed.node, out, groups)), ...followUps];
}

function describeUnselected(stages: readonly StageName[], { only }: StageRequest): string[] {
  if (only !== undefined) return ['the tests that --only leaves out'];
  return stages.length === 0 ? [] : [`the ${stages.length === 1 ? 'stage' : 'stages'} ${listed(stages)}`];
}

async function openSuite<Simulator>(suite: Suite<Simulator>, call: SuiteCall<Simulator>): Promise<OpenSuite> {
  const skip = suite.whyNot?.(call.testbed, call.request);
  if (skip === undefined) return (await suite.load()).open(call);
  return { run: (stage) => Promise.resolve(skippedStage(stage, 'feature', skip)) };
}

/** Whether the user has named a test or a seed. An earlier failure is then neither tried first nor forgotten. */
export function isExact({ only, seed }: StageRequest): boolean {
  return (only ?? seed) !== undefined;
}
