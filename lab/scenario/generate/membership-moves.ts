/** The membership changes of an episode. */
import type { EpisodeWriter } from './episode-writer.ts';
import type { RequestMove } from './move.ts';

/** Each spare has links to all other nodes, even before it starts. */
const sparesMax = 3;
/** The largest usual size of an episode. Each further node costs CPU time. */
const votersMax = 5;
/** The chance that a change is requested only once. Most are repeated, because later moves assume that they succeed. */
const abandonChance = 0.25;

/** Returns the line that adds a new node, which is then in focus. */
export function join(episode: EpisodeWriter, role: 'voter' | 'learner'): string {
  const node = episode.name('spare');
  episode.spares += 1;
  episode.focus = node;
  if (role === 'learner') episode.learner = node;
  else episode.voters += 1;
  return `${role === 'learner' ? 'add-learner' : 'add'} ${node}`;
}

/** Does nothing if the cluster cannot have a learner, or if a node has joined before. */
export function addFirstLearner(episode: EpisodeWriter): void {
  const isFirst = episode.spares === 0 && episode.learner === undefined;
  if (isFirst && episode.allows({ kinds: ['membership'], needs: ['spares', 'learners'] }))
    episode.add(join(episode, 'learner'), 'wait done within 6 timeouts');
}

export function promote(episode: EpisodeWriter, learner: string): string {
  episode.learner = undefined;
  episode.focus = learner;
  episode.voters += 1;
  return `promote ${learner}`;
}

function leave(episode: EpisodeWriter, verb: 'remove' | 'demote'): string {
  const { limits, random } = episode;
  const isJoint = limits.changesJointly && episode.voters > 3 && random.chance(0.4);
  const nodes = isJoint ? episode.name('2 followers except leader') : episode.target();
  if (nodes === episode.learner) episode.learner = undefined;
  else episode.voters -= isJoint ? 2 : 1;
  if (verb === 'demote' && !isJoint) episode.learner = nodes;
  // Only a store's nodes are stopped after their removal.
  const keepsRunning = verb === 'remove' && !limits.abilities.contract && random.chance(0.5);
  return `${verb} ${nodes}${keepsRunning ? ' keep-running' : ''}`;
}

/** Without spares, a node can only join after it has left. */
function rejoin(episode: EpisodeWriter): string {
  episode.focus = episode.name('follower except leader');
  episode.add(`remove ${episode.focus}`, 'wait done within 4 timeouts');
  return `add ${episode.focus}`;
}

function possibleChanges(episode: EpisodeWriter): (() => string)[] {
  const { voters, learner, spares, limits, profile } = episode;
  const { abilities } = limits;
  // A store may allow only one learner, and adds every voter as a learner first.
  const mayJoin = abilities.spares && spares < sparesMax && learner === undefined;
  const promotion = learner !== undefined && (() => promote(episode, learner));
  return [
    promotion,
    promotion,
    mayJoin && voters < Math.max(votersMax, profile.nodes + 1) && (() => join(episode, 'voter')),
    mayJoin && abilities.learners && (() => join(episode, 'learner')),
    voters > 1 && (() => leave(episode, 'remove')),
    voters > 2 &&
      learner === undefined &&
      abilities.learners &&
      abilities.rejoin &&
      (() => leave(episode, 'demote')),
    voters > 2 && learner === undefined && abilities.rejoin && (() => rejoin(episode)),
  ].filter((change) => change !== false);
}

export const membershipMove: RequestMove = {
  kinds: ['membership'],
  weight: 3,
  write(episode) {
    const { random, limits } = episode;
    const changes = possibleChanges(episode);
    if (changes.length === 0) return undefined;
    const line = random.pick(changes)();
    episode.add(limits.abilities.list && random.chance(abandonChance) ? `${line} once` : line);
    return 'change';
  },
};
