/** A clone in which an instructor has left private files, for tests of what the lab publishes. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { labRoot } from '../../support/lab-root.ts';
import { copyOwnFiles } from '../../support/own-files.ts';
import { folder } from './command-line.ts';

/** Occurs in the name and in the text of every private file, and nowhere else. */
export const secret = `private${process.pid}x`;

const committed = [`class/${secret}/README.md`, `examples/class/${secret}/README.md`];
const untracked = [
  `${secret}.md`,
  `docs/teach/${secret}.md`,
  `bench/results/${secret}.md`,
  `examples/${secret}/README.md`,
  `examples/solved/${secret}/raft.py`,
  `examples/starters/python/${secret}.py`,
  `examples/starters/python/plumbing/${secret}.py`,
  `examples/starters/typescript/plumbing/${secret}.ts`,
  `lab/teach/grade/rubric/default/${secret}.yaml`,
  `lab/${secret}/raft.ts`,
  `checker/${secret}.ts`,
];

export async function litteredClone(): Promise<string> {
  const clone = await folder();
  const write = (path: string): void => {
    mkdirSync(dirname(join(clone, path)), { recursive: true });
    writeFileSync(
      join(clone, path),
      path.endsWith('.ts') ? `export const ${secret} = 1;\n` : `# ${secret}\n`,
    );
  };
  copyOwnFiles(labRoot, clone);
  committed.forEach(write);
  execFileSync('sh', ['-c', 'git init --quiet && git add --all'], { cwd: clone, stdio: 'pipe' });
  untracked.forEach(write);
  symlinkSync(join(labRoot, 'node_modules'), join(clone, 'node_modules'));
  return clone;
}

/** Runs a command that writes into `$OUT`, and returns the files there that name or contain the secret. */
export async function leaksOf(clone: string, command: string): Promise<string[]> {
  const options = { cwd: clone, env: { ...process.env, OUT: await folder() }, encoding: 'utf8' } as const;
  execFileSync('sh', ['-ec', `${command}; test -n "$(ls "$OUT")"`], { ...options, stdio: 'pipe' });
  const search = `cd "$OUT"; grep -rl ${secret} .; find . -name '*${secret}*'`;
  return spawnSync('sh', ['-c', search], options).stdout.split('\n').slice(0, -1);
}
