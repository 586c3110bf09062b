/** Tells the bugs of a key-value service from those of the Raft below it. */
import type { ClockedSimulator, NoControl } from '../simulator/simulator.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { type Topic, hasSnapshots, topicOf } from '../../scenario/topics.ts';
import { type EarlyEnd, type Harm, isSameHarm } from '../clocked/harm.ts';
import { builtInText } from '../../scenario/catalogue.ts';
import { parseScenario } from '../../scenario/parse-scenario.ts';
import { withSeeds } from './similar-scenarios.ts';

/** `unknown`: the service does not build or work on the lab's Raft, fails there in another way, or crashes only on its own. */
export const layers = ['service', 'raft', 'probably-raft', 'unknown'] as const;
export type Layer = (typeof layers)[number];

export interface Attribution {
  /** Set for a key-value service. */
  readonly layer?: Layer | undefined;
  /** Why the layer is `unknown`, as a clause. */
  readonly whyUnknown?: string | undefined;
}

export function isOfRaft(layer: Layer | undefined): boolean {
  return layer === 'raft' || layer === 'probably-raft';
}

/** The lab's Raft panics with this text and a name, if the service needs a method or a field that it cannot offer. */
export const missingMemberPrefix = 'raft-lab lacks ';

/**
 * Reruns a harmful scenario on the lab's Raft. Returns no layer if the node is no service.
 * @param reruns the scenario, and others like it
 */
export async function layerOf(
  { onLabRaft, sources }: ClockedSimulator,
  scenario: Scenario,
  harm: Harm,
  reruns = withSeeds(scenario),
): Promise<Attribution> {
  if (onLabRaft === undefined) return {};
  if (harm.isInRaft === true) return { layer: 'raft' };
  const control = await onLabRaft(topicOf(scenario));
  if ('reason' in control) return { layer: 'unknown', whyUnknown: control.reason };
  // Two crashes have one cause only if they are at the same line of the service, or neither is in it.
  const shared = sources?.filter(({ text }) => control.sources?.some((file) => file.text === text)) ?? [];
  const isInService = ({ at }: Harm): boolean => shared.some(({ name }) => name === at?.file);
  const isAlike = (other: Harm | undefined): boolean =>
    other?.kind === harm.kind && (isSameHarm(harm, other) || !(isInService(harm) || isInService(other)));
  let whyUnknown: string | undefined;
  for (const rerun of reruns) {
    const run = await control.runClocked(rerun);
    if (isAlike(run.harm) && describeMissingMember(run.harm?.seen) === undefined) return { layer: 'service' };
    whyUnknown ??= describeEnd(run, 'the scenario ends in another way');
  }
  // The student's Raft may do something legal that the lab's does not, such as committing a no-op.
  if (harm.kind === 'crash' && isInService(harm))
    whyUnknown ??= `the service crashes at ${harm.at?.file}:${harm.at?.line}, but not on the lab's Raft`;
  return whyUnknown === undefined ? { layer: 'probably-raft' } : { layer: 'unknown', whyUnknown };
}

/** Returns a clause if a failure on the lab's Raft is such a panic. */
export function describeMissingMember(failure: string | undefined): string | undefined {
  const member = failure?.match(new RegExp(String.raw`(?<=${missingMemberPrefix})\w+\.\w+`))?.[0];
  return member && `the service uses ${member}, for which the lab's Raft has no equivalent`;
}

/** Returns undefined if a run on the lab's Raft has passed. */
function describeEnd(run: EarlyEnd, summary: string): string | undefined {
  const end = run.harm?.seen ?? run.limit?.message ?? run.unsupported?.reason;
  return (
    describeMissingMember(run.harm?.seen) ??
    (end && `on the lab's Raft, ${summary} (${end.replace(/\.$/, '')})`)
  );
}

/** Each has an event that a student's Raft may report to its service in a way of its own. */
const ordinaryUse = {
  plain: ['kv/one-clerk', 'kv/restart-all', 'kv/deposed-waiter'],
  snapshots: ['kv-snapshots/restart-all', 'kv-snapshots/leader-after-install'],
};

const nobodyRestores =
  'after a restart, the service works only if its Raft sends it the snapshot, and its own Raft does not, or does it wrongly';

/**
 * Returns the variant of the lab's Raft that suits the service. A service may expect more of its own Raft than the course
 * does, and its failures on a Raft without that prove nothing.
 * @param delivering unlike `plain`, it sends its snapshot to the service after a restart
 */
export async function suitableControl(
  own: ClockedSimulator,
  { plain, delivering }: Readonly<Record<'plain' | 'delivering', ClockedSimulator>>,
  topic: Topic,
): Promise<ClockedSimulator | NoControl> {
  const first = await fitOf(own, plain, topic);
  const second = first !== 'passes' && hasSnapshots(topic) ? await fitOf(own, delivering, topic) : first;
  if (first === 'fails-alike' && second === 'passes') return { reason: nobodyRestores };
  if (typeof first === 'string') return plain;
  return typeof second === 'string' ? delivering : first;
}

/** A race differs between seeds. So a misfit is a failure with every seed on the lab's Raft, and with none on its own. */
async function fitOf(
  own: ClockedSimulator,
  control: ClockedSimulator,
  topic: Topic,
): Promise<'passes' | 'fails-alike' | NoControl> {
  let fit: 'passes' | 'fails-alike' = 'passes';
  for (const name of ordinaryUse[hasSnapshots(topic) ? 'snapshots' : 'plain']) {
    let reason: string | undefined;
    for (const scenario of withSeeds(parseScenario(builtInText(name), { file: name }), 2)) {
      const run = await control.runClocked(scenario);
      reason = describeEnd(run, `the service fails ${name} in a way that it does not on its own`);
      if (reason === undefined || describeMissingMember(run.harm?.seen) !== undefined) break;
      if ((await own.runClocked(scenario)).harm?.kind !== run.harm?.kind) continue;
      [fit, reason] = ['fails-alike', undefined];
      break;
    }
    if (reason !== undefined) return { reason };
  }
  return fit;
}

const faultOfLayer: Readonly<Record<Layer, string>> = {
  service: "the service or its clerk: the scenario also fails on the lab's Raft",
  raft: 'your Raft: the harm shows there, and in no code of the service',
  'probably-raft': "probably your Raft: on the lab's, the scenario passes with several seeds",
  unknown: 'the service or your Raft, which the lab cannot tell',
};

export function describeLayer({ layer, whyUnknown }: Attribution): string | undefined {
  return layer && [faultOfLayer[layer], ...(whyUnknown === undefined ? [] : [whyUnknown])].join(': ');
}
