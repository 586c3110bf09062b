/** Typical bugs of students, as edits of the solutions. The bugs and their steps are model-labelled. */
export interface StudentBug {
  readonly name: string;
  /** The step on which the student is working, and to which the failure should link. */
  readonly madeIn: string;
  /** By language. */
  readonly edits: Readonly<Partial<Record<string, readonly [from: string, to: string]>>>;
}

export const studentBugs: readonly StudentBug[] = [
  {
    name: 'counts denied votes',
    madeIn: '1.1',
    edits: {
      python: [' and response["voteGranted"]', ''],
      typescript: [' && response.voteGranted', ''],
    },
  },
  {
    name: 'does not record its own vote',
    madeIn: '1.2',
    edits: {
      python: ['self.voted_for = ME', 'self.voted_for = None'],
      typescript: ['this.votedFor = ME', 'this.votedFor = null'],
    },
  },
  {
    name: 'sets matchIndex to its own last index',
    madeIn: '2.1',
    edits: {
      python: ['request["prevLogIndex"] + len(request["entries"])', 'self.last_index()'],
      typescript: ['request.prevLogIndex + request.entries.length', 'this.lastIndex()'],
    },
  },
  {
    name: 'truncates without a conflict',
    madeIn: '2.2',
    edits: {
      python: ['if not self.has_entry(previous + 1 + offset, entry["term"]):', 'if True:'],
      typescript: ['!this.hasEntry(previous + 1 + offset, entry.term)', 'true'],
    },
  },
  {
    name: 'compares logs by length only',
    madeIn: '2.4',
    edits: {
      python: [
        '(request["lastLogTerm"], request["lastLogIndex"]) < (self.term_at(self.last_index()), self.last_index())',
        'request["lastLogIndex"] < self.last_index()',
      ],
      typescript: [
        'if (request.lastLogTerm < lastTerm) return denied;\n    if (request.lastLogTerm === lastTerm && ',
        'if (',
      ],
    },
  },
  {
    name: 'saves before it sets votedFor',
    madeIn: '3.3',
    edits: {
      python: [
        'self.voted_for = request["from"]\n        self.save(self.term_record())',
        'self.save(self.term_record())\n        self.voted_for = request["from"]',
      ],
      typescript: [
        'this.votedFor = request.from;\n    this.save(this.termRecord());',
        'this.save(this.termRecord());\n    this.votedFor = request.from;',
      ],
    },
  },
  {
    name: 'lets one follower confirm a read',
    madeIn: '4.3',
    edits: {
      python: ['self.is_quorum({ME} | {peer for peer, at in', 'any({peer for peer, at in'],
      typescript: ['this.isQuorum([ME, ...confirmed])', 'confirmed.length > 0'],
    },
  },
  {
    name: 'applies a repeated sequence number',
    madeIn: '5.1',
    edits: {
      python: ['command["sequence"] > session["sequence"]', 'command["sequence"] >= session["sequence"]'],
      typescript: ['command.sequence > session.sequence', 'command.sequence >= session.sequence'],
    },
  },
  {
    name: 'installs a snapshot without its state',
    madeIn: '5.4',
    edits: {
      python: [
        'self.restore_snapshot()\n            self.snapshots_installed',
        'self.commit_index = self.last_applied = index\n            self.snapshots_installed',
      ],
      typescript: [
        'this.restoreSnapshot();\n      this.snapshotsInstalled',
        'this.commitIndex = this.lastApplied = index;\n      this.snapshotsInstalled',
      ],
    },
  },
  {
    name: 'changes members before its first commit',
    madeIn: '6.2',
    edits: {
      python: ['<= self.commit_index and self.has_committed_in_term()', '<= self.commit_index'],
      typescript: ['<= this.commitIndex && this.hasCommittedInTerm()', '<= this.commitIndex'],
    },
  },
];
