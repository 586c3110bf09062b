/** Adapts the options of a generated plan to what the node can do. */
import {
  adapterFor,
  hasMaintenance,
  isYamlAdapter,
  planOptionsForAdapter,
  unsupportedFaultsOf,
} from '../../adapters/load-adapter.ts';
import { allowsAnyChange, hasLearners } from '../../adapters/membership/steps.ts';
import { isReadable } from '../../adapters/protocols/known-protocols.ts';
import type { NodeSpec } from '../../cluster/node-spec.ts';
import { randomSeed, type PlanOptions } from '../../formats/plan/generate/generate-plan.ts';
import { allAbilities, type Abilities } from '../../formats/plan/generate/scenarios/source.ts';
import { generatedKinds, type FaultKind } from '../../formats/plan/plan.ts';
import { allowsSpares, defaultSizeOf } from '../../hosts/cluster-size.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { labCommand } from '../../support/lab-command.ts';
import { usage } from '../../support/lab-error.ts';

/** Five nodes tolerate two faults at once, and a minute leaves room for scenarios. The rate is more than two cores reach. */
export const defaultRun = { nodes: 5, durationMs: 60_000, rate: 400 };

/** Faults that a default plan leaves out. */
export interface Omission extends Skip {
  readonly kinds: readonly FaultKind[];
}

const withoutMaintenance: Omit<Omission, 'remedy'> = {
  kinds: ['maintenance-kill'],
  reason: 'it needs an adapter with the method maintain (docs/reference/damage.md)',
};

interface PlanRequest {
  readonly options: PlanOptions;
  readonly leftOut: readonly Omission[];
}

/** What the user has chosen. The rest is that of `defaultRun`, with a random seed. */
export interface WantedPlan {
  readonly seed?: number | undefined;
  readonly nodes?: number | undefined;
  readonly durationMs?: number | undefined;
  readonly rate?: number | undefined;
  readonly concurrency?: number | undefined;
  /** By default, all faults that the node should survive. */
  readonly kinds?: readonly FaultKind[] | undefined;
}

/** @throws LabError `usage` if the node cannot have one of the wanted faults */
export async function planRequest(spec: NodeSpec, wanted: WantedPlan): Promise<PlanRequest> {
  const {
    seed = randomSeed(),
    durationMs = defaultRun.durationMs,
    rate = defaultRun.rate,
    concurrency,
  } = wanted;
  const nodes = wanted.nodes ?? (await defaultSizeOf(spec, defaultRun.nodes));
  const store = await storeLimitsOf(spec);
  const impossible = [...(await impossibleFaults(spec)), ...unfitScenarios(store, nodes)];
  const maintains = await hasMaintenance(spec.adapter);
  for (const { kinds, reason } of [...impossible, ...(maintains ? [] : [withoutMaintenance])]) {
    const kind = kinds.find((each) => wanted.kinds?.includes(each));
    if (kind !== undefined)
      throw usage(`The fault ${kind} cannot run, because ${reason}. Remove it from --nemesis.`);
  }
  const leftOut = wanted.kinds === undefined ? [...(await lossyFaults(spec)), ...impossible] : [];
  const usual = generatedKinds.filter((kind) => !leftOut.some((each) => each.kinds.includes(kind)));
  if (maintains && usual.includes('kill')) usual.push('maintenance-kill');
  const all = wanted.kinds ?? usual;
  const kinds = all.filter((kind) => !store.kinds.includes(kind));
  const storeRounds = { kinds: all.filter((kind) => store.kinds.includes(kind)) };
  const load = { rate, ...(concurrency !== undefined && { concurrency }) };
  const options = { seed, nodes, durationMs, kinds, ...load, ...(await planOptionsForAdapter(spec.adapter)) };
  return {
    options: { ...options, abilities: store.abilities, ...(storeRounds.kinds.length > 0 && { storeRounds }) },
    leftOut,
  };
}

interface StoreLimits {
  /** The kinds of fault for which random plans assume too much about the store. */
  readonly kinds: readonly FaultKind[];
  readonly abilities: Abilities;
}

async function storeLimitsOf(spec: NodeSpec): Promise<StoreLimits> {
  const spares = await allowsSpares(spec);
  if (spec.adapter === undefined) return { kinds: [], abilities: { ...allAbilities, spares } };
  const { members, snapshotInstallLine, wire } = await adapterFor(spec.adapter);
  const kinds: FaultKind[] =
    members === undefined || (allowsAnyChange(members) && spares) ? [] : ['membership'];
  if (kinds.length > 0 || isYamlAdapter(spec.adapter) || snapshotInstallLine !== undefined)
    kinds.push('fall-behind');
  const abilities = {
    contract: false,
    capture: isReadable(wire),
    spares,
    learners: members !== undefined && hasLearners(members),
    rejoin: members?.rejoin !== 'never' || !spares,
    list: members?.list !== undefined,
  };
  return { kinds, abilities };
}

/** The scenarios need a majority without one node, and room for their spares. */
function unfitScenarios({ kinds }: StoreLimits, nodes: number): Omission[] {
  const [min, max] = [3, 14];
  if (kinds.length === 0 || (nodes >= min && nodes <= max)) return [];
  return [
    {
      kinds,
      reason: `this store needs ${min} to ${max} nodes for that`,
      remedy: 'Choose another size with test --nodes.',
    },
  ];
}

async function lossyFaults({ adapter }: NodeSpec): Promise<Omission[]> {
  const kinds = await unsupportedFaultsOf(adapter);
  const reason = `this system does not guarantee that writes survive a ${kinds.includes('kill') ? 'restart' : 'power cut'}`;
  const remedy = `To inject them anyway, use ${labCommand} test --nemesis.`;
  return kinds.length === 0 ? [] : [{ kinds, reason, remedy }];
}

async function impossibleFaults(spec: NodeSpec): Promise<Omission[]> {
  // For other nodes, the run itself reports a missing feature.
  if (!isYamlAdapter(spec.adapter) && (await allowsSpares(spec))) return [];
  const adapter = spec.adapter === undefined ? undefined : await adapterFor(spec.adapter);
  const operations = [
    ['membership', 'members'],
    ['snapshot', 'snapshot'],
    ['transfer', 'transfer'],
  ] as const;
  const kinds = operations.filter(([, name]) => adapter?.[name] === undefined).map(([kind]) => kind);
  const remedy = `That is optional (docs/reference/${isYamlAdapter(spec.adapter) ? 'yaml-adapter' : 'adapter'}.md).`;
  return kinds.length === 0 ? [] : [{ kinds, reason: 'the adapter has no such operation', remedy }];
}
