/** Typical bugs of students, as edits of the Python solution. The bugs and their steps are model-labelled. */
export interface StudentBug {
  readonly name: string;
  /** The step on which the student is working, and to which the failure should link. */
  readonly madeIn: string;
  readonly from: string;
  readonly to: string;
}

export const studentBugs: readonly StudentBug[] = [
  { name: 'counts denied votes', madeIn: '1.1', from: ' and response["voteGranted"]', to: '' },
  {
    name: 'does not record its own vote',
    madeIn: '1.2',
    from: 'self.voted_for = ME',
    to: 'self.voted_for = None',
  },
  {
    name: 'sets matchIndex to its own last index',
    madeIn: '2.1',
    from: 'request["prevLogIndex"] + len(request["entries"])',
    to: 'self.last_index()',
  },
  {
    name: 'truncates without a conflict',
    madeIn: '2.2',
    from: 'if not self.has_entry(previous + 1 + offset, entry["term"]):',
    to: 'if True:',
  },
  {
    name: 'compares logs by length only',
    madeIn: '2.4',
    from: '(request["lastLogTerm"], request["lastLogIndex"]) < (self.term_at(self.last_index()), self.last_index())',
    to: 'request["lastLogIndex"] < self.last_index()',
  },
  {
    name: 'saves before it sets votedFor',
    madeIn: '3.3',
    from: 'self.voted_for = request["from"]\n        self.save(self.term_record())',
    to: 'self.save(self.term_record())\n        self.voted_for = request["from"]',
  },
  {
    name: 'lets one follower confirm a read',
    madeIn: '4.3',
    from: 'self.is_quorum({ME} | {peer for peer, at in',
    to: 'any({peer for peer, at in',
  },
  {
    name: 'applies a repeated sequence number',
    madeIn: '5.1',
    from: 'command["sequence"] > session["sequence"]',
    to: 'command["sequence"] >= session["sequence"]',
  },
  {
    name: 'installs a snapshot without its state',
    madeIn: '5.4',
    from: 'self.restore_snapshot()\n            self.snapshots_installed',
    to: 'self.commit_index = self.last_applied = index\n            self.snapshots_installed',
  },
  {
    name: 'changes members before its first commit',
    madeIn: '6.2',
    from: '<= self.commit_index and self.has_committed_in_term()',
    to: '<= self.commit_index',
  },
];
