/** Tells the bugs of a key-value service from those of the Raft below it. */
import type { ClockedSimulator, NoControl } from '../simulator/simulator.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { type Topic, hasSnapshots, topicOf } from '../../scenario/topics.ts';
import type { EarlyEnd, Harm } from '../clocked/harm.ts';
import { builtInText } from '../../scenario/catalogue.ts';
import { parseScenario } from '../../scenario/parse-scenario.ts';
import { withSeeds } from './similar-scenarios.ts';

/** `unknown`: the service does not build or work on the lab's Raft, or fails there in another way. */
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
  { onLabRaft }: ClockedSimulator,
  scenario: Scenario,
  { kind, isInRaft }: Harm,
  reruns = withSeeds(scenario),
): Promise<Attribution> {
  if (onLabRaft === undefined) return {};
  if (isInRaft === true) return { layer: 'raft' };
  const control = await onLabRaft(topicOf(scenario));
  if ('reason' in control) return { layer: 'unknown', whyUnknown: control.reason };
  let whyUnknown: string | undefined;
  for (const rerun of reruns) {
    const run = await control.runClocked(rerun);
    if (run.harm?.kind === kind && missingMemberIn(run) === undefined) return { layer: 'service' };
    whyUnknown ??= describeEnd(run, 'the scenario ends in another way');
  }
  return whyUnknown === undefined ? { layer: 'probably-raft' } : { layer: 'unknown', whyUnknown };
}

function missingMemberIn({ harm }: EarlyEnd): string | undefined {
  return harm?.seen.match(new RegExp(String.raw`(?<=${missingMemberPrefix})\w+\.\w+`))?.[0];
}

/** Returns undefined if a run on the lab's Raft has passed. */
function describeEnd(run: EarlyEnd, summary: string): string | undefined {
  const member = missingMemberIn(run);
  if (member !== undefined) return `the service uses ${member}, for which the lab's Raft has no equivalent`;
  const end = run.harm?.seen ?? run.limit?.message ?? run.unsupported?.reason;
  return end && `on the lab's Raft, ${summary} (${end.replace(/\.$/, '')})`;
}

/** Each has an event that a student's Raft may report to its service in a way of its own. */
const ordinaryUse = {
  plain: ['kv/one-clerk', 'kv/restart-all', 'kv/deposed-waiter'],
  snapshots: ['kv-snapshots/restart-all', 'kv-snapshots/leader-after-install'],
};

/**
 * Returns the first variant of the lab's Raft that suits the service. A service may expect more of its own Raft than the
 * course does, and its failures on a Raft without that prove nothing.
 */
export async function suitableControl(
  own: ClockedSimulator,
  variants: readonly ClockedSimulator[],
  topic: Topic,
): Promise<ClockedSimulator | NoControl> {
  let reason: string | undefined;
  for (const control of variants) {
    let misfit: string | undefined;
    for (const name of ordinaryUse[hasSnapshots(topic) ? 'snapshots' : 'plain'])
      misfit ??= await misfitIn(name, own, control);
    if (misfit === undefined) return control;
    reason ??= misfit;
  }
  return { reason: reason ?? "the lab's Raft is missing" };
}

/** A race differs between seeds. So a misfit is a failure with every seed on the lab's Raft, and with none on its own. */
async function misfitIn(
  name: string,
  own: ClockedSimulator,
  control: ClockedSimulator,
): Promise<string | undefined> {
  let misfit: string | undefined;
  for (const scenario of withSeeds(parseScenario(builtInText(name), { file: name }), 2)) {
    const run = await control.runClocked(scenario);
    misfit = describeEnd(run, `the service fails ${name} in a way that it does not on its own`);
    if (misfit === undefined || missingMemberIn(run) !== undefined) return misfit;
    if ((await own.runClocked(scenario)).harm?.kind === run.harm?.kind) return undefined;
  }
  return misfit;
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
