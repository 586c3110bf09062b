/** Writes a sample service beside the sample Raft. Its bugs and quirks are switches, as in `../samples.ts`. */
import { glob, mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { applyPatch, writeSolution } from '../write-solution.ts';
import { serviceSamples } from './samples.ts';
import { packageOf } from '../../../lab/teach/raftgo/go-source.ts';
import { before } from '../samples.ts';
import type { Patch } from '../quirks.ts';

/** Adds two bugs, and a method that the lab's Raft lacks. */
const raftChanges: Patch = {
  file: 'raft.go',
  changes: [
    before('go rf.ticker()', 'raft-panics', 'if rf.currentTerm > 0 { go func() { panic("restarted") }() }'),
    before('go rf.ticker()', 'raft-forgets-log', 'rf.log = rf.log[:1]'),
    [
      'func (rf *Raft) Kill',
      'func (rf *Raft) Size() int { return rf.persister.RaftStateSize() }\n\nfunc (rf *Raft) Kill',
    ],
  ],
};

/**
 * Returns the folder of the service.
 * @param samples the switches that are on without the environment variable `SAMPLES`
 */
export async function writeService(
  folder: string,
  lab: keyof typeof serviceSamples,
  samples = '',
): Promise<string> {
  const raft = await writeSolution(folder, {
    year: lab === 'kvraft' ? 2021 : 2025,
    patches: [raftChanges],
  });
  const [from, to] = [join(import.meta.dirname, lab), join(dirname(raft), lab)];
  await writeFile(join(raft, 'switches.go'), switches('raft', samples));
  const files = new Map<string, string>();
  for await (const name of glob('**/*.go', { cwd: from })) {
    const text = await readFile(join(from, name), 'utf8');
    files.set(name, text).set(join(dirname(name), 'switches.go'), switches(packageOf(text), samples));
  }
  for (const patch of serviceSamples[lab]) applyPatch(patch, files);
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
