/** Runs the blocks of the tutorial that are marked `by-hand`: a script that starts a node, and a shell session. */
import { execFileSync, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { manifestSchema } from '../../../lab/formats/manifest.ts';
import { reservePorts, type PortRange } from '../../../lab/hosts/process/ports.ts';
import { eventually } from '../../../lab/support/testing/eventually.ts';
import { matches, stepsIn } from './console.ts';
import { fencesIn } from './markdown.ts';

export const byHandStep = '2.2';
const page = 'learn/2-replication.md';
const limitMs = 30_000;

/** Moves the ports 700x and 808x into the range. Their last digit is the node's number, and has to stay. */
function withPorts(text: string, { host, first }: PortRange): string {
  const tens = Math.ceil(first / 10);
  return text
    .replaceAll('127.0.0.1:700', `${host}:${tens}`)
    .replaceAll('127.0.0.1:808', `${host}:${tens + 1}`);
}

/** Only Python puts spaces into JSON. */
const compact = (json: string): string => json.replaceAll(' ', '');

/** Types the session into a shell in `folder`. Like the reader, it repeats each `curl` until the output is the page's. */
export async function runByHand(folder: string): Promise<void> {
  using ports = await reservePorts(30);
  const [script = '', ...blocks] = fencesIn(page)
    .filter(({ marks }) => marks.includes('by-hand'))
    .map(({ text }) => withPorts(text, ports));
  const session = blocks.flatMap(stepsIn);
  expect(session).not.toEqual([]);
  const manifest = manifestSchema.parse(JSON.parse(readFileSync(join(folder, 'raft-lab.json'), 'utf8')));
  writeFileSync(join(folder, 'start.sh'), script.replace('python3 node.py', String(manifest.command)));

  const shell = spawn('bash', { cwd: folder, detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
  try {
    for (const { command, output } of session) {
      if (command.startsWith('curl '))
        await eventually(() => {
          const options = { encoding: 'utf8', stdio: 'pipe', timeout: limitMs } as const;
          expect(compact(execFileSync('bash', ['-c', command], options))).toMatch(matches(compact(output)));
        }, limitMs);
      else shell.stdin.write(`${command}\n`);
    }
    // The session must leave no node running.
    shell.stdin.end('wait\n');
    await eventually(() => expect(shell.exitCode).toBe(0), limitMs);
  } finally {
    if (shell.exitCode === null && shell.pid !== undefined) process.kill(-shell.pid, 'SIGKILL');
  }
}
