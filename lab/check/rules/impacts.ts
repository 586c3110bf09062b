/** What a failure means for a cluster. */

/** Worst first: the bug loses or corrupts data, disrupts service, or does neither in the given setting. */
export const severities = ['data', 'progress', 'harmless'] as const;
export type Severity = (typeof severities)[number];

export const severityLabels: Readonly<Record<Severity, string>> = {
  data: 'loses or corrupts data',
  progress: 'disrupts service',
  harmless: 'harmless in this setting',
};

export interface Impact {
  readonly severity: Severity;
  /** What can happen to a cluster, in one sentence. */
  readonly consequence: string;
}

const data = (consequence: string): Impact => ({ severity: 'data', consequence });
const progress = (consequence: string): Impact => ({ severity: 'progress', consequence });
const harmless = (consequence: string): Impact => ({ severity: 'harmless', consequence });

export const twoLeaders = data(
  'Two nodes can lead in one term, and commit different entries at the same index.',
);
export const lostInCrash = data('A crash can lose acknowledged writes, or bring back overwritten entries.');
export const staleLeader = data('A leader that lacks committed entries can overwrite them.');
export const lostWrite = data('An acknowledged write can be lost when the leader changes.');
export const divergence = data('Nodes can apply different commands, and end up with different data.');
export const repeatedWrite = data('A write that a client retries can take effect twice.');
export const wrongResult = data('Clients can see writes that are lost, repeated or out of order.');
export const staleRead = data('A read can miss a write that was already acknowledged.');
export const splitBrain = data('A membership change can leave two majorities that commit different entries.');
export const noLeader = progress('The cluster can be left without a stable leader.');
export const stuckFollower = progress(
  'A follower can stay behind, and writes stop once a majority needs it.',
);
export const stuckClients = progress('Clients can wait indefinitely, although a majority is up.');
export const growingState = progress('A server saves more than it may, so its disk can fill up.');
export const unsureClients = progress(
  'Clients cannot tell whether their writes took effect, although nothing failed.',
);
export const stuckChange = progress('A membership change or leadership transfer may never complete.');
export const crashed = progress('The node exits, and the cluster stops if that happens to a majority.');
export const stuck = progress(
  'The node stops making progress, and so does a cluster that needs it for a majority.',
);
export const forgottenOwnVote = harmless(
  'Here the node forgot only its vote for itself. If it can forget a vote for another node too, two can lead.',
);
export const outdatedCandidate = harmless(
  'The node requested votes after it had voted for another. Here it did not win; if it can, two can lead.',
);
export const outdatedSender = harmless(
  'A deposed leader sends its new log in its old term. Here the entries themselves were right.',
);
export const strayEntries = harmless(
  'A deposed leader sends wrong entries. Here no follower accepted them; if one does, logs can diverge.',
);
export const evenQuorum = harmless(
  'The quorum is too small only with an even number of nodes, which the course’s own tests do not use.',
);
export const lateRepair = harmless('A follower stays behind until the next write.');

export function worstFirst(a: Pick<Impact, 'severity'>, b: Pick<Impact, 'severity'>): number {
  return severities.indexOf(a.severity) - severities.indexOf(b.severity);
}
