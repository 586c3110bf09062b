/** The alphabet of episodes with separate clocks. */
import type { Random } from '@raft-lab/workloads';
import { type EpisodeDraft, draftClerks, nodesIn, ownNode, someOperation } from './draft.ts';
import { type Interference, stallPoints } from '../../actions/clocks.ts';
import type { Variation } from '../variation.ts';
import { type Topic, serviceTopics } from '../../topics.ts';

export interface ClockedVariation extends Variation<EpisodeDraft> {
  /** By default, it fits every topic. */
  readonly topics?: readonly Topic[];
}

const withLateDelivery: readonly Topic[] = ['replication', 'persistence', 'snapshots', 'kv-snapshots'];
export const withRestarts: readonly Topic[] = ['persistence', 'snapshots', ...serviceTopics];

const someNode = (line: string, random: Random): string =>
  random.chance(0.3) ? ownNode(line) : random.pick(nodesIn(line));
/** Long enough for a lost call to fail, for a heartbeat, or for a timeout. */
const someTime = (random: Random): string => `${random.pick([10, 50, 120, 200, 200, 400, 700])}ms`;

/** One line seldom reaches more places of one kind. */
export const ordinalMax = 4;

/** To hold every `Lock` would only pause the node. */
function somePoint(random: Random): string {
  const point = random.pick(['lock', 'lock', 'unlock', ...stallPoints]);
  return point.endsWith('lock') || random.chance(0.3) ? `${point} ${random.int(1, ordinalMax)}` : point;
}

/**
 * The variations that keep the idea of a scenario, and fit it to another design. Each applies to a share of
 * all its lines.
 */
export const adjustments: readonly ClockedVariation[] = [
  {
    matches: /\d+ round-trip/,
    rewrite: (line, { random }) => [
      line.replace(/\d+(?= round)/, (count) => String(random.int(1, Number(count) + 4))),
    ],
  },
  { matches: /\dms/, rewrite: (line, { random }) => [line.replace(/\d+ms/, someTime(random))] },
  {
    matches: /^send/,
    rewrite: (line, { random }) => [line.replace(/\d+/, (count) => String(random.int(1, Number(count) + 1)))],
  },
  {
    matches: /^call c\d (?!again)/,
    rewrite: (line, { random }) => [
      random.chance(0.4) ? line.replace(/\S+ \w+(?= at)/, someOperation(random)) : line,
    ],
  },
];

export const variations: readonly ClockedVariation[] = [
  // A goroutine stalls, and others overtake it.
  {
    weight: 4,
    matches: /^(?:run|send|call|elect)/,
    ending: 'resume',
    rewrite: (line, { random }) => [`stall ${someNode(line, random)} at ${somePoint(random)}`, line],
  },
  {
    weight: 2,
    matches: /^restart/,
    ending: 'resume',
    rewrite: (line, { random }) => [
      `stall ${ownNode(line)} at ${random.pick(['go', 'send', somePoint(random)])}`,
      line,
    ],
  },
  {
    topics: withLateDelivery,
    weight: 2,
    matches: /^run.* with/,
    ending: 'resume',
    rewrite: (line, { random }) => [
      `stall ${someNode(line, random)} at ${random.pick(['applyCh', 'send'])}`,
      line,
    ],
  },
  // Messages are late or lost.
  {
    weight: 3,
    matches: /^run.* with[^,]*$/,
    ending: 'release',
    rewrite: (line, { random }) => [interfered(line, 'hold', random), line],
  },
  { matches: /^run.* with[^,]*$/, rewrite: (line, { random }) => [interfered(line, 'drop', random), line] },
  {
    matches: /until c(?!ampaigns)/,
    rewrite: (line, { random }) => [line.replace(/until.*/, `for ${random.int(1, 3)} round-trips`)],
  },
  {
    weight: 2,
    matches: /^call[^,]*$/,
    ending: 'release',
    rewrite: (line, { random }) => [
      `${line}, ${random.pick(['hold requests', 'hold responses', 'drop responses'])}`,
    ],
  },
  // A node runs out of turn.
  {
    weight: 2,
    matches: /^run/,
    rewrite: (line, { random }) => [`run ${someNode(line, random)} for ${someTime(random)}`, line],
  },
  { matches: /^(?:run|elect)/, rewrite: (line, draft) => [line, `${somePair(draft)} for 1 round-trip`] },
  {
    matches: /^elect/,
    ending: 'release',
    rewrite(line, draft) {
      const campaign = `${somePair(draft)} until campaigns`;
      return [campaign, interfered(campaign, 'hold', draft.random), line];
    },
  },
  {
    topics: withRestarts,
    weight: 3,
    matches: /^(?:run|elect|snapshot)/,
    rewrite: (line, { random }) => [line, `restart ${someNode(line, random)}`],
  },
  {
    topics: ['snapshots'],
    weight: 3,
    matches: /^run/,
    rewrite: (line, { random }) => [line, `snapshot ${someNode(line, random)}`],
  },
  {
    topics: serviceTopics,
    weight: 3,
    matches: /^(?:run|elect|restart)/,
    rewrite: (line, { random, nodes }) => [
      line,
      `call ${random.pick(draftClerks)} ${someOperation(random)} at ${random.pick([ownNode(line), ...nodes])}`,
    ],
  },
  {
    topics: serviceTopics,
    matches: /^converge/,
    rewrite: (line, { random, nodes }) => [`isolate ${random.pick(nodes)}`, line, 'heal', line],
  },
];

function interfered(line: string, how: Interference['how'], random: Random): string {
  return line.replace(
    /(?:until|for) .*/,
    `for ${random.int(1, 3)} round-trips, ${how} ${random.pick(['requests', 'responses'])}`,
  );
}

function somePair({ random, nodes }: EpisodeDraft): string {
  return `run ${random.sample(nodes, 2).join(' with ')}`;
}
