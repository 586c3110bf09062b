/**
 * Runs the commands of the GitHub workflow in examples/class-matrix. Each share (shard) of the submissions is
 * graded as if on a separate machine. The machines have only the signing key in common.
 */
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parse } from 'yaml';

interface Step {
  readonly uses?: string;
  readonly run?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly with?: Readonly<Record<string, string>>;
}
interface Workflow {
  readonly jobs: {
    readonly share: {
      readonly strategy: { readonly matrix: { readonly share: number[] } };
      readonly steps: Step[];
    };
    readonly class: { readonly steps: Step[] };
  };
}

const root = resolve(import.meta.dirname, '../..');
const workflow = readFileSync(join(root, 'examples/class-matrix/.github/workflows/grade.yml'), 'utf8');
const { jobs } = parse(workflow) as Workflow;
const { share: shares } = jobs.share.strategy.matrix;

/** Two submissions that are graded without starting a node: one has no manifest, and one fails to build. */
const classOf = { nameless: undefined, unbuilt: { name: 'Unbuilt', command: './node', build: 'exit 2' } };

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'raft-lab-matrix-'));
  chmodSync(directory, 0o711);
  mkdirSync(join(directory, 'bin'));
  const lab = `exec '${process.execPath}' --conditions=raft-lab:source '${root}/lab/cli/main.ts' "$@"`;
  writeFileSync(join(directory, 'bin/raft-lab'), `#!/bin/sh\n${lab}\n`, { mode: 0o755 });
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Substitutes the `${{ … }}` expressions in a workflow step, as GitHub would. */
function filled(text: string, share = 0): string {
  const values: Readonly<Record<string, string>> = {
    'matrix.share': String(share),
    'strategy.job-total': String(shares.length),
    'secrets.RAFT_LAB_JOURNAL_KEY': 'a secret of thirty-two characters',
  };
  return text.replaceAll(/\$\{\{ (\S+) \}\}/g, (_, name: string) => {
    const value = values[name];
    if (value === undefined) throw new Error(`unknown workflow expression: ${name}`);
    return value;
  });
}

/**
 * Runs the workflow steps that call `raft-lab`, and returns their output. The folder `machine` simulates one
 * CI machine. The steps run in that folder, and the lab keeps its state there.
 */
function runLab(steps: readonly Step[], machine: string, share?: number): string {
  let output = '';
  for (const { run, env = {} } of steps) {
    if (run?.startsWith('raft-lab ') !== true) continue;
    const given = Object.entries(env).map(([name, value]) => [name, filled(value, share)] as const);
    const { status, stdout, stderr } = spawnSync('bash', ['-e', '-c', filled(run, share)], {
      cwd: machine,
      encoding: 'utf8',
      env: {
        ...process.env,
        PATH: `${join(directory, 'bin')}${delimiter}${process.env.PATH}`,
        XDG_STATE_HOME: join(machine, 'state'),
        CLUSTER: 'process',
        ...Object.fromEntries(given),
      },
    });
    if (status !== 0) throw new Error(`${run} exited with ${status}:\n${stdout}${stderr}`);
    output += stdout;
  }
  return output;
}

test('the shares merge into the grades of the whole class', () => {
  const last = join(directory, 'last');
  const download = jobs.class.steps.find(({ uses }) => uses?.startsWith('actions/download-artifact'))?.with;
  for (const share of shares) {
    const machine = join(directory, String(share));
    for (const [id, manifest] of Object.entries(classOf)) {
      mkdirSync(join(machine, 'submissions', id), { recursive: true });
      if (manifest !== undefined)
        writeFileSync(join(machine, 'submissions', id, 'raft-lab.json'), JSON.stringify(manifest));
    }
    runLab(jobs.share.steps, machine, share);
    const upload = jobs.share.steps.find(({ uses }) => uses?.startsWith('actions/upload-artifact'))?.with;
    const [part = '', ...leftOut] = (upload?.path ?? '').trim().split('\n');
    for (const path of leftOut) rmSync(join(machine, path.slice(1)), { recursive: true, force: true });
    cpSync(join(machine, part), join(last, download?.path ?? '', filled(upload?.name ?? '', share)), {
      recursive: true,
    });
  }
  const output = runLab(jobs.class.steps, last);
  expect(output).toMatch(/^nameless +0\D+100.*\nunbuilt +0\D+100/);
  expect(readFileSync(join(last, 'grades/submissions/unbuilt/index.html'), 'utf8')).toContain(
    classOf.unbuilt.build,
  );
});
