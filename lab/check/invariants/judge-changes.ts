/** Decides whether a leader changed the configuration against the rules (Raft §6, thesis §4.1). */
import type { Ruling } from './breach.ts';
import { quorumsIntersect, toldOf, type VoterConfig } from './quorums.ts';

/** A leader appends a configuration at `index`. */
export function judgeEarlyChange(term: number, index: number, hasCommitted: boolean): Ruling {
  if (hasCommitted) return undefined;
  const says = `appended configuration ${index} as the leader of term ${term}, before an entry of that term was committed`;
  return { rule: 'changes-need-own-term', says };
}

/** @param before the latest configuration before the one that a leader appends at `index` */
export function judgeSecondChange(index: number, before: number | undefined, commit: number): Ruling {
  if (before === undefined || before <= commit) return undefined;
  const says = `appended configuration ${index} when configuration ${before} was not committed`;
  return { rule: 'one-change-at-a-time', says };
}

export function judgeNewVoters(before: VoterConfig, next: VoterConfig): Ruling {
  if (quorumsIntersect(before, next)) return undefined;
  const says = `went from the voters ${toldOf(before)} to ${toldOf(next)} at once`;
  return { rule: 'quorums-intersect', says };
}
