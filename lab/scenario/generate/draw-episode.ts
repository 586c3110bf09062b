/** The generator of episodes: short random scenarios (docs/reference/search.md#episodes). */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { parseScenario } from '../parse-scenario.ts';
import { withSettings } from '../settings.ts';
import { aimedRounds, races } from './aimed-rounds.ts';
import { drawAlphabet } from './alphabet.ts';
import { EpisodeWriter } from './episode-writer.ts';
import { eventRound } from './event-round.ts';
import { demand, faultRound, faultWithRequests } from './fault-round.ts';
import type { EpisodeLimits } from './limits.ts';
import { join, membershipMove } from './membership-moves.ts';
import { varyLines, withoutDemands } from './neighbours.ts';
import { drawProfile } from './profile.ts';
import type { Episode } from './move.ts';
import { absenceRound } from './absence-round.ts';
import { withReadsAtReturn } from './returning-nodes.ts';
import { splitRound } from './split-round.ts';
import { demandOfAll } from './demands.ts';

/** A handwritten scenario, without settings, with which an episode can begin. */
export interface Opening {
  readonly name: string;
  readonly text: string;
  /** The name of the node that it has brought into a rare state. Its faults then stay for the first random one. */
  readonly focus?: string | undefined;
}

/** An opening reaches a state that chance seldom does, but always the same one. So most episodes have none. */
const usualOpeningChance = 0.3;

/** A node of an opening may have to fall behind a snapshot. */
const openingCompactEveryMax = 20;

/**
 * Returns the text of an episode. The same arguments give the same text.
 * @param openingsFor returns the openings that a cluster of this many voters can run
 */
export function drawEpisode(
  limits: EpisodeLimits,
  seed: number,
  openingsFor: (nodes: number) => readonly Opening[] = () => [],
): string {
  const random = seededRandom(forkSeed(seed, 'episode'));
  let profile = drawProfile(limits, random);
  const { openingChance = usualOpeningChance } = limits;
  const [opening] = random.chance(openingChance) ? random.sample(openingsFor(profile.nodes), 1) : [];
  if (opening?.text.includes('fall-behind') === true)
    profile = { ...profile, compactEvery: Math.min(profile.compactEvery, openingCompactEveryMax) };
  const episode = Object.assign(new EpisodeWriter(limits, profile, random), {
    alphabet: drawAlphabet(limits, profile, random),
  });

  let { rounds = random.int(2, 4) } = limits;
  episode.lines.push(
    `# episode ${seed}${opening === undefined ? '' : `, which begins with ${opening.name}`}`,
  );
  if (profile.latencyMs !== undefined && profile.nodes > 1 && opening?.text.includes('try latency') !== true)
    episode.add(latencyLine(profile.latencyMs));
  if (opening === undefined) begin(episode);
  else {
    beginWith(episode, opening);
    // A neighbour is short, so that the search has time for many.
    rounds = limits.latencyMsMax === undefined ? rounds - 1 : random.int(0, 1);
  }
  for (; rounds > 0; rounds -= 1) round(episode);
  if (limits.stableTimeouts !== undefined)
    episode.lines.push(`quiet ${random.pick(['majority', 'all'])} for ${limits.stableTimeouts} timeouts`);
  const lines = limits.latencyMsMax === undefined ? episode.lines : withReadsAtReturn(episode.lines);
  return withSettings(lines.join('\n'), { ...profile, seed });
}

function latencyLine([minMs, maxMs]: readonly [number, number]): string {
  return minMs === maxMs ? `latency ${maxMs}ms` : `latency ${minMs}ms to ${maxMs}ms`;
}

function round(episode: Episode): void {
  const { random, alphabet, profile, limits } = episode;
  if (limits.split !== undefined) {
    splitRound(episode, limits.split);
    return;
  }
  const isRace = profile.raceChance > 0 && episode.canSpareMinority && random.chance(profile.raceChance);
  const aim =
    limits.aim ??
    (isRace ? random.pick(races.filter((race) => episode.allows(aimedRounds[race]))) : undefined);
  if (aim !== undefined) {
    aimedRounds[aim].write(episode);
    return;
  }
  if (profile.eventChance > 0 && episode.voters > 1 && random.chance(profile.eventChance)) {
    eventRound(episode);
    return;
  }
  if (alphabet.rounds.length > 0 && random.chance(episode.voters > 3 ? 0.6 : 0.35)) {
    demandOfAll(episode);
    random.pick(alphabet.rounds).write(episode);
  } else if (episode.canSpareMinority && random.chance(0.5)) absenceRound(episode);
  else faultRound(episode);
}

function begin(episode: Episode): void {
  const { random, alphabet } = episode;
  episode.writeAndRead(4);
  if ((episode.limits.split ?? episode.limits.aim) !== undefined) return;
  const joinChance = alphabet.requests.includes(membershipMove) ? 0.5 : 0.15;
  if (!episode.allows({ kinds: ['membership'], needs: ['spares'] }) || !random.chance(joinChance)) return;
  const role = episode.allows({ needs: ['learners'] }) && random.chance(0.7) ? 'learner' : 'voter';
  episode.add(join(episode, role), 'wait done within 6 timeouts');
}

function beginWith(episode: Episode, { name, text, focus }: Opening): void {
  const { actions, spares } = parseScenario(text, { file: name, nodes: episode.voters });
  episode.spares = spares;
  const varies = episode.limits.latencyMsMax !== undefined;
  for (const action of actions) {
    // The episode goes on even if the opening misses its state.
    if (varies) episode.lines.push(...withoutDemands(action));
    else if (action.kind === 'wait' && !action.isOptional) episode.add(action.text);
    else episode.lines.push(action.text);
    if (action.kind !== 'inject' || action.fault.kind !== 'membership') continue;
    const { change, learner, target } = action.fault;
    episode.learner = learner === true ? target : undefined;
    if (learner !== true) episode.voters = Math.max(1, episode.voters + (change === 'add' ? 1 : -1));
  }
  if (varies) varyLines(episode);
  if (focus === undefined) {
    episode.add('end');
    return;
  }
  episode.focus = focus;
  episode.track({ target: focus, endedBy: `heal ${focus}`, absent: 1 });
  if (episode.random.chance(0.7)) faultWithRequests(episode, focus);
  demand(episode);
  episode.add('start-clients');
}
