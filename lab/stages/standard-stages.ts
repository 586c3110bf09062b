/** The stages of `verify`, and what each of them selects. */
import { adapterFor, unsupportedFaultsOf } from '../adapters/load-adapter.ts';
import { guaranteesOfSpec, isCoursework, type NodeSpec } from '../cluster/node-spec.ts';
import type { CheckFinding } from '../conformance/api/finding.ts';
import { allCases, knownCases } from '../conformance/cases/all-cases.ts';
import type { TestCase } from '../conformance/harness/test-case.ts';
import { resultWithoutRun } from '../conformance/runner/test-result.ts';
import type { Skip } from '../support/check-outcome.ts';
import { usage } from '../support/lab-error.ts';
import { applicableChecks } from '../conformance/api/api-stage.ts';
import { testsNamed, usualTests, aimOf, aimedStageName, withoutStalls } from '../sim/stages/select-tests.ts';
import type { CaseRun } from '../conformance/stages/evidence.ts';
import { withReruns } from './last-failure.ts';
import { randomRunsStage } from './random-runs.ts';
import { asRequired, skippedStage } from './result.ts';
import { requireFakePeers, runCases } from '../conformance/stages/run-cases.ts';
import type { StageGroups } from './run-stages.ts';
import { savedReproducerFile } from './saved-failures.ts';
import { firstEstimateMs } from './search/forecast.ts';
import { selectionStage } from '../teach/stages/selection-stage.ts';
import { selectionNamed, selectionOf, type Selection } from '../teach/stages/selection.ts';
import type { Stage, StageContext, TestRequest } from './stage.ts';
import { clockFor, isHost, ownCodeSimulator, type Testbed, simulatorIn } from './testbed/testbed.ts';

export const stageNames = [
  'scenarios',
  'api',
  'conformance',
  'crash-points',
  'search',
  'course-tests',
  'cluster',
] as const;
export type StageName = (typeof stageNames)[number];
/** `simulation` is the former name of `search`. */
export type AcceptedStageName = StageName | 'simulation';

/** The stage `cluster` has the headline of its run instead. */
const passShows: Readonly<Record<Exclude<StageName, 'cluster'>, string>> = {
  scenarios: 'Simulated clusters came to no harm in situations that often expose bugs.',
  api: 'The nodes gave the expected responses to the requests of a client.',
  conformance: 'One node among fake peers violated no rule of Raft in these test cases.',
  'crash-points': 'One node kept what it had acknowledged at each crash point that was tried.',
  search: 'Runs with random faults found no new failure.',
  'course-tests': "None of the course's own tests failed.",
};

export function stageNamed(text: string): StageName {
  const name = text.trim() === 'simulation' ? 'search' : stageNames.find((known) => known === text.trim());
  if (name !== undefined) return name;
  throw usage(
    `Unknown stage "${text}". --stage takes ${stageNames.join(', ')}. For a part of a rubric, use --part.`,
  );
}

export interface StageRequest extends TestRequest {
  /** If a stage that was named is skipped, the verdict is no pass. */
  readonly stages?: readonly StageName[] | undefined;
}

type FixedStage = 'api' | 'conformance' | 'crash-points';

/** Of the names in `--only`, those of the stage `scenarios` have a slash. */
function splitNames(only: string | undefined): [scenarios: string[], others: string[]] {
  const names = only?.split(',').map((name) => name.trim()) ?? [];
  return [names.filter((name) => name.includes('/')), names.filter((name) => !name.includes('/'))];
}

/** @throws LabError `usage` if `--only` selects nothing in the stages that were named */
export function resolveStages(
  spec: NodeSpec,
  { stages, only }: StageRequest,
  suite = allCases,
): { readonly names: readonly StageName[]; readonly selections: Record<FixedStage, Selection> } {
  const [scenarios, others] = splitNames(stages?.join() === 'course-tests' ? undefined : only);
  const ofOthers = others.length === 0 ? selectionOf({}) : selectionNamed(others.join());
  const named = scenarios.length + others.length === 0 ? undefined : ofOthers;
  const { api, cases } = named ?? { api: applicableChecks(spec), cases: suite };
  const selections = {
    api: selectionOf({ api: api.filter((check) => applicableChecks(spec).includes(check)) }),
    conformance: selectionOf({ cases: cases.filter(({ crashPlan }) => crashPlan === undefined) }),
    'crash-points': selectionOf({ cases: cases.filter(({ crashPlan }) => crashPlan !== undefined) }),
  };
  const wanted =
    stages ?? stageNames.filter((name) => name !== 'course-tests' || spec.program.kind === 'course');
  const hasTests = (name: StageName): boolean =>
    (name === 'scenarios' && testsNamed(scenarios).length > 0) ||
    Object.entries(selections).some(
      ([stage, each]) => stage === name && each.api.length + each.cases.length > 0,
    );
  const names = wanted.filter((name) => named === undefined || hasTests(name));
  if (names.length > 0) return { names, selections };
  throw usage(
    stages === undefined
      ? `--only ${only} selects checks of the lab's HTTP API, which a store with an adapter does not have. Use --stage api.`
      : `--only ${only} selects nothing in --stage ${stages.join()}. Omit one of them.`,
  );
}

/**
 * Returns the stages in an order that finds a bug early. The test cases mostly wait, so they share the cores with the
 * API checks. A cluster needs all cores, and virtual time blocks this process, so those stages run alone.
 */
export async function standardStages(
  testbed: Testbed,
  out: string,
  request: StageRequest = {},
): Promise<StageGroups> {
  const isVirtual = clockFor(testbed, { kind: 'case' }) === 'virtual';
  const order: readonly (readonly StageName[])[] = isVirtual
    ? [['conformance'], ['search'], ['course-tests'], ['api', 'crash-points'], ['cluster']]
    : [['api', 'conformance', 'crash-points'], ['search'], ['course-tests'], ['cluster']];
  const simulatesOwnCode = ownCodeSimulator(testbed) !== undefined;
  const { names, selections } = resolveStages(
    testbed.node.spec,
    request,
    simulatesOwnCode ? knownCases : allCases,
  );
  const isNamed = (request.stages ?? request.only) !== undefined;
  const isDefault = !isNamed && request.searchMs === undefined;
  const endMs = isDefault ? performance.now() + defaultVerifyMs : undefined;
  const { adapter } = testbed.node.spec;
  const localReads = adapter === undefined ? undefined : (await adapterFor(adapter)).localReads;
  const leadsWithHarm = isNamed || simulatesOwnCode;
  const groups = [leadsWithHarm ? (['scenarios'] as const) : [], ...order]
    .map((group) => group.filter((name) => names.includes(name)))
    .filter(({ length }) => length > 0)
    .map((group) => {
      const runs = { ...fixedRuns(testbed, group, selections, request), ...seededRuns(testbed, request) };
      return group.map((name): Stage => ({
        name,
        isVirtual: isVirtual && virtualStages.includes(name),
        async run(context, seed) {
          const result = await runs[name](
            { ...context, endMs: context.isThorough === true ? undefined : endMs },
            request.seed ?? seed,
          );
          const shows = name === 'cluster' ? result.results?.headline : passShows[name];
          return { ...(isNamed ? asRequired(result) : result), shows, ...(localReads && { localReads }) };
        },
      }));
    });
  if (isExact(request)) return groups;
  const aims = request.stalls !== false && simulatesOwnCode && names.includes('scenarios');
  return [...(await withReruns(testbed.node, out, groups)), ...(aims ? [[followUp(testbed)]] : [])];
}

function followUp(testbed: Testbed): Stage {
  return {
    name: aimedStageName,
    isVirtual: true,
    isNeeded: (context) => context.expected === undefined && aimOf(context).rules.length > 0,
    run: async (context) =>
      (await import('../sim/stages/aimed-stage.ts')).aimedStage(testbed, context, aimOf(context)),
  };
}

/** Whether the user has named a test or a seed. An earlier failure is then neither tried first nor forgotten. */
export function isExact({ only, seed }: StageRequest): boolean {
  return (only ?? seed) !== undefined;
}

/** A quick node's search goes on beyond its work, until the command has taken about four minutes. */
const defaultVerifyMs = 230_000;
/** If a cluster takes this long to form, the search's own estimate would come after minutes. */
const slowFormationMs = 30_000;

const virtualStages: readonly StageName[] = ['scenarios', 'conformance', 'search', 'course-tests'];

/** The test cases of the stages in `group` share one pool of nodes. */
function fixedRuns(
  testbed: Testbed,
  group: readonly string[],
  selections: Record<FixedStage, Selection>,
  { only, stages = stageNames, searchMs }: StageRequest,
): Record<FixedStage, Stage['run']> {
  const run = selectionStage(testbed);
  // The API checks explain best why a node does not start, so the test cases report only after the first of them.
  const started = Promise.withResolvers<undefined>();
  const onStart = (): void => started.resolve(undefined);
  if (!group.includes('api')) onStart();
  const pooled = Object.entries(selections).flatMap(([name, { cases }]) =>
    group.includes(name) ? cases : [],
  );

  let pool: Promise<CaseRun> | undefined;
  const casesOf =
    (name: FixedStage): Stage['run'] =>
    (outer) =>
      run(outer, selections[name], {
        name,
        folder: name,
        reproducerFile: savedReproducerFile(outer.out, name),
        async runCases(context) {
          // A stage that does not apply to the node ends at once, and shows no progress.
          const applies = testbed.noFakePeers === undefined;
          if (pool !== undefined && applies) context.onProgress?.('counted with the test cases above');
          pool ??= (only === undefined ? runPromisedCases : runCases)(testbed, context, pooled).finally(
            () => applies && started.promise,
          );
          if (only !== undefined) requireFakePeers(await pool);
          return pool;
        },
      });
  return {
    api(context) {
      context.signal.addEventListener('abort', onStart, { once: true });
      const onFinding = ({ outcome }: CheckFinding): void => {
        if (outcome === 'passed') onStart();
      };
      const onClusterFormed = (ms: number): void => {
        const searches = only === undefined && stages.includes('search') && searchMs === undefined;
        if (searches && ms >= slowFormationMs)
          void firstEstimateMs(testbed.node.spec, ms, stages.includes('cluster')).then(context.onEstimate);
      };
      return run({ ...context, onClusterFormed }, selections.api, {
        name: 'api',
        isCoursework: isCoursework(testbed.node.spec),
        checksChanges: only === undefined && (stages.includes('search') || stages.includes('cluster')),
        onFinding,
      }).finally(onStart);
    },
    conformance: casesOf('conformance'),
    'crash-points': casesOf('crash-points'),
  };
}

function seededRuns(
  testbed: Testbed,
  request: StageRequest,
): Record<Exclude<StageName, FixedStage>, Stage['run']> {
  const { stages, only, searchMs: ms, stalls = true } = request;
  return {
    async scenarios(context) {
      const { isThorough = false, expected } = context;
      if (expected !== undefined && (stages ?? only) === undefined)
        return skippedStage('scenarios', 'feature', notListable);
      const tests =
        only === undefined
          ? usualTests({ isThorough, hasRaces: simulatorIn(testbed)?.stallable !== undefined })
          : testsNamed(splitNames(only)[0]);
      const { counterexampleStage } = await import('../sim/stages/counterexample-stage.ts');
      return counterexampleStage(testbed, context, stalls ? tests : withoutStalls(tests));
    },
    search(context, firstSeed) {
      const isOptional =
        (stages ?? ms) === undefined && context.isThorough !== true && isHost(testbed.virtual);
      return selectionStage(testbed)(
        context,
        selectionOf({
          search: {
            ms,
            firstSeed,
            stalls,
            isOptional,
            hasCore: true,
            precedesRun: stages?.includes('cluster') !== false,
          },
        }),
        { name: 'search' },
      );
    },
    'course-tests': async (context, firstSeed) =>
      testbed.ownTests?.(context, request, firstSeed) ?? skippedStage('course-tests', 'feature', noCourse),
    cluster(context, seed) {
      // A node of the lab's contract keeps the whole plan, many of whose scenarios need its messages under load.
      const isShort =
        !guaranteesOfSpec(testbed.node.spec).usesLabProtocols &&
        stages?.includes('search') !== false &&
        context.isThorough !== true;
      return randomRunsStage(testbed, context, seed, isShort);
    },
  };
}

const notListable: Skip = {
  reason: 'harm names no rule, so it cannot be compared with the expected failures',
  remedy: 'Run it with --stage scenarios.',
};

const noCourse: Skip = {
  reason: "only a solution for MIT's course or TinyKV has such tests",
  remedy: 'Name the folder of its raft.go.',
};

const noPowerCuts: Skip = {
  reason: 'this system does not guarantee that writes survive a power cut',
  remedy: 'To run these test cases anyway, name them with --only.',
};

/** Skips the test cases with power cuts, if the adapter says that its system need not survive them. */
async function runPromisedCases(
  testbed: Testbed,
  context: StageContext,
  cases: readonly TestCase[],
): Promise<CaseRun> {
  const isExempt = (await unsupportedFaultsOf(testbed.node.spec.adapter)).includes('power-cut');
  const leftOut = cases.filter(({ cluster }) => isExempt && cluster?.powerCuts === true);
  const run = await runCases(
    testbed,
    context,
    cases.filter((testCase) => !leftOut.includes(testCase)),
  );
  if (run.obstacle !== undefined) return run;
  const skips = leftOut.map((testCase) =>
    resultWithoutRun(testCase, { outcome: 'skipped', skipped: noPowerCuts, skipCause: 'node' }),
  );
  return { ...run, results: [...run.results, ...skips] };
}
