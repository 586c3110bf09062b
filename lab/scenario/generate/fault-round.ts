/** The usual round: faults, with requests between them, and then a demand for service. */
import type { Activity, Episode } from './move.ts';
import { sendWrites } from './request-moves.ts';
import { demandOfAll, demandOfMajority, serve } from './demands.ts';

export function faultRound(episode: Episode): void {
  const { random } = episode;
  for (let left = random.pick([1, 1, 2, 2, 3]); left > 0; left -= 1) {
    if (random.chance(0.4)) request(episode);
    episode.restoreMajority();
    faultWithRequests(episode, episode.target());
    if (random.chance(0.3)) repair(episode);
  }
  demand(episode);
}

/** Injects a fault, and gives it something to spoil. */
export function faultWithRequests(episode: Episode, target: string): void {
  const { random } = episode;
  const deposes = fault(episode, target);
  // A leader that has lost its majority still accepts these.
  if (deposes && random.chance(0.6)) sendWrites(episode, episode.focus ?? target, random.pick([1, 2, 4, 20]));
  if (deposes && episode.active.length > 0 && random.chance(0.3)) randomRequest(episode);
  if (!episode.hasMajority) episode.sleep(random.pick([0, 0.2, 1, 2]));
  episode.restoreMajority();
  if (deposes) interrupt(episode, 'election');
  if (deposes || random.chance(0.5)) serve(episode);
  for (let left = random.pick([0, 1, 1, 2, 3]); left > 0; left -= 1) request(episode);
  // The next fault could end a stall before the runner suspects it.
  if (random.chance(0.5)) episode.add('wait progress');
}

export function demand(episode: Episode): void {
  const { random } = episode;
  if (!episode.canSpareMinority || random.chance(0.3)) {
    demandOfAll(episode);
    return;
  }
  for (let left = random.pick([1, 1, 2]); left > 0; left -= 1)
    demandOfMajority(
      episode,
      episode.profile.leaderChance === 0 || random.chance(0.25) ? 'stays' : undefined,
    );
  if (random.chance(0.6)) repair(episode);
}

/** Returns whether an election is likely to follow. */
function fault(episode: Episode, target: string): boolean {
  const { random, alphabet } = episode;
  if (alphabet.faults.length === 0) return false;
  const move = random.pick(alphabet.faults);
  episode.focus = target;
  move.write(episode, target);
  return move.hitsLeader ?? (move.isMild !== true && episode.mayLead(target));
}

function randomRequest(episode: Episode): Activity | undefined {
  return episode.random.pick(episode.alphabet.requests).write(episode);
}

function request(episode: Episode): void {
  episode.restoreMajority();
  const activity = randomRequest(episode);
  if (activity === undefined || interrupt(episode, activity) || episode.random.chance(0.25)) return;
  episode.add(`wait ${activity === 'replication' ? 'responses' : 'done'} within 2 timeouts`);
  episode.sleep(episode.random.pick([0, 0, 0, 0.25, 1]));
}

/** Sometimes injects a fault in the middle of the activity. Returns whether it did. */
function interrupt(episode: Episode, activity: Activity): boolean {
  const { random, alphabet, profile } = episode;
  const triggers = alphabet.triggers.filter(({ during }) => during.includes(activity));
  if (triggers.length === 0 || !random.chance(profile.triggerChance)) return false;
  const target = random.pick(triggers).write(episode, activity);
  episode.readAt(target);
  if (random.chance(0.2)) randomRequest(episode);
  else fault(episode, target);
  episode.restoreMajority();
  return true;
}

function repair(episode: Episode): void {
  if (episode.active.length === 0) return;
  episode.endAll();
  episode.readAt('all');
  if (!interrupt(episode, 'repair')) episode.sleep(episode.random.pick([0, 0.05, 0.25, 1]));
}
