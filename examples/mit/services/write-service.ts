/** Writes a sample service beside the sample Raft. Its bugs and quirks are switches, as in `../samples.ts`. */
import { glob, mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { applyPatch, writeSolution } from '../write-solution.ts';
import { serviceSamples } from './samples.ts';
import { packageOf } from '../../../lab/teach/raftgo/go-source.ts';
import { before } from '../samples.ts';
import type { Patch } from '../quirks.ts';

/** Adds bugs, and two methods. The lab's Raft can offer only `Size`. */
const raftChanges: Patch = {
  file: 'raft.go',
  changes: [
    before('go rf.ticker()', 'raft-panics', 'if rf.currentTerm > 0 { go func() { panic("restarted") }() }'),
    before('go rf.ticker()', 'raft-forgets-log', 'rf.log = rf.log[:1]'),
    before('go rf.ticker()', 'raft-sends-snapshot', 'rf.lastApplied = 0'),
    ['toApply     *sync.Cond', 'applyCh chan raftapi.ApplyMsg\ntoApply *sync.Cond'],
    ['rf.toApply = sync', 'rf.applyCh = applyCh\nrf.toApply = sync'],
    [
      'func (rf *Raft) Kill',
      'func (rf *Raft) Size() int { return rf.persister.RaftStateSize() }\n\nfunc (rf *Raft) Length() int { return len(rf.log) }\n\nfunc (rf *Raft) Kill',
    ],
  ],
};

/** The handler delivers the snapshot itself, so later entries can overtake it. */
const lateSnapshot: Patch = {
  file: 'snapshot.go',
  changes: [
    before(
      'rf.commitUpTo(args.LastIncludedIndex)',
      'late-snapshot',
      'rf.deliver(args.LastIncludedIndex, args.LastIncludedTerm, args.Data); return',
    ),
  ],
};

const delivery: Patch = {
  file: 'raft.go',
  changes: [
    [
      'func (rf *Raft) Kill',
      `func (rf *Raft) deliver(index, term int, snapshot []byte) {
	rf.commitIndex, rf.lastApplied = index, index
	rf.mu.Unlock()
	rf.applyCh <- raftapi.ApplyMsg{SnapshotValid: true, Snapshot: snapshot, SnapshotIndex: index, SnapshotTerm: term}
	rf.mu.Lock()
}

func (rf *Raft) Kill`,
    ],
  ],
};

/** The service mentions a field that its Raft has added to `ApplyMsg`. That changes no behaviour. */
async function addField(raft: string, files: Map<string, string>): Promise<void> {
  const path = join(raft, 'raft.go');
  const own = new Map([[path, await readFile(path, 'utf8')]]);
  applyPatch({ file: path, changes: [['CommandIndex int\n', 'CommandIndex int\n\tCommandTerm int\n']] }, own);
  await writeFile(path, own.get(path) ?? '');
  applyPatch(
    {
      file: 'server.go',
      changes: [['op, index := message', '_ = message.CommandTerm\nop, index := message']],
    },
    files,
  );
}

/**
 * Returns the folder of the service.
 * @param samples the switches that are on without the environment variable `SAMPLES`. One that ends in `-with-field`,
 * such as `late-snapshot-with-field`, also adds a field to the Raft of `kvraft`.
 */
export async function writeService(
  folder: string,
  lab: keyof typeof serviceSamples,
  samples = '',
): Promise<string> {
  const raft = await writeSolution(folder, {
    year: lab === 'kvraft' ? 2021 : 2025,
    patches: [raftChanges, lateSnapshot, delivery],
  });
  const [from, to] = [join(import.meta.dirname, lab), join(dirname(raft), lab)];
  await writeFile(join(raft, 'switches.go'), switches('raft', samples));
  const files = new Map<string, string>();
  for await (const name of glob('**/*.go', { cwd: from })) {
    const text = await readFile(join(from, name), 'utf8');
    files.set(name, text).set(join(dirname(name), 'switches.go'), switches(packageOf(text), samples));
  }
  for (const patch of serviceSamples[lab]) applyPatch(patch, files);
  if (samples.includes('-with-field')) await addField(raft, files);
  for (const [name, text] of files) {
    await mkdir(dirname(join(to, name)), { recursive: true });
    await writeFile(join(to, name), text);
  }
  return to;
}

const switches = (name: string, samples: string): string => `package ${name}

import ("os"; "strings"; "time")

var (counter int64; leaseEnd time.Time)

func has(sample string) bool { return strings.Contains("${samples} "+os.Getenv("SAMPLES"), sample) }
`;
