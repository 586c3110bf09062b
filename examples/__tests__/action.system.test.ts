/**
 * Runs the shell steps of action.yml as an ordinary user, the way a GitHub runner does. The cache and the upload
 * are GitHub's own actions, and do not run here. `sudo` and `sysctl` are mocks that act like Ubuntu's.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { OrdinaryUser } from '../../lab/cli/testdata/ordinary-user.ts';

const action = parse(readFileSync(new URL('../../action.yml', import.meta.url), 'utf8')) as {
  inputs: Record<string, { default?: string }>;
  runs: { steps: { id?: string; run?: string; env?: Record<string, string> }[] };
};
const setting = 'kernel.apparmor_restrict_unprivileged_userns';

let user: OrdinaryUser;
beforeAll(() => {
  user = new OrdinaryUser();
  const bin = join(user.home, 'bin');
  mkdirSync(bin);
  writeFileSync(join(bin, 'sysctl'), '#!/bin/sh\necho 1\n', { mode: 0o755 });
  // Like sudo-rs, it resets the environment, and ignores --preserve-env.
  const sudo = `#!/bin/sh
    echo "$*" >> "$RUNNER_TEMP/sudo"
    while [ "\${1#-}" != "$1" ]; do shift; done
    [ "$1" = sysctl ] || exec env -i PATH=/usr/bin:/bin HOME=/nonexistent USER=root "$@"\n`;
  writeFileSync(join(bin, 'sudo'), sudo, { mode: 0o755 });
});
afterAll(() => user[Symbol.dispose]());

const quoted = (text: string): string => `'${text.replaceAll("'", String.raw`'\''`)}'`;

/**
 * @param cancel the signal with which to cancel the lab's step, once its clients are running
 * @param jobVariables the job's `env`
 */
async function runAction(
  inputs: Record<string, string>,
  cancel?: 'INT' | 'TERM',
  jobVariables: Record<string, string> = {},
) {
  const temp = (
    await user.run('d=$(mktemp -d ~/job.XXXX) && cd $d && touch output summary sudo && pwd')
  ).stdout.trim();
  const expand = (text: string): string =>
    text.replaceAll(/\$\{\{ (\S+) \}\}/g, (_, name: string) => {
      if (name === 'steps.restore.outputs.cache-hit') return 'true';
      const input = name.replace('inputs.', '');
      return inputs[input] ?? action.inputs[input]?.default ?? '';
    });
  const steps = action.runs.steps.flatMap(({ id, run, env = {} }) => {
    const variables = Object.entries({ ...jobVariables, ...env }).map(
      ([name, value]) => `${name}=${quoted(expand(value))}`,
    );
    if (run === undefined) return [];
    // Like the runner, signal only the step's entry process.
    const watcher = `(until grep -qs 'running clients' raft-lab.*/output.txt; do kill -0 $$ || exit; sleep 0.2; done; kill -${cancel} $$) &`;
    const script = id === 'run' && cancel !== undefined ? `${watcher}\n${run}` : run;
    return [`${variables.join(' ')} bash -e -o pipefail -c ${quoted(script)}`];
  });
  const { exitCode, stdout } = await user.run(
    `export PATH="$HOME/bin:$PATH" GITHUB_ACTION_PATH="$PWD" RUNNER_OS=Linux RUNNER_ARCH=X64 RUNNER_TEMP=${temp}
     export GITHUB_OUTPUT=${temp}/output GITHUB_STEP_SUMMARY=${temp}/summary
     cd ${temp} && ${steps.join(' && ')}`,
  );
  const lines = (file: string): string[] =>
    readFileSync(join(temp, file), 'utf8').split('\n').filter(Boolean);
  const outputs = Object.fromEntries(lines('output').map((line) => line.split('=') as [string, string]));
  const summary = readFileSync(join(temp, 'summary'), 'utf8');
  return { exitCode, stdout, outputs, summary, sudo: lines('sudo') };
}

test('a passing job has a summary and reports, and restores the restriction on user namespaces', async () => {
  const { exitCode, outputs, summary, sudo } = await runAction({
    run: 'verify --reference\n  --only "one-vote"\n',
  });
  expect({ exitCode, outputs }).toMatchObject({
    exitCode: 0,
    outputs: {
      'exit-code': '0',
      packages: join(user.checkout, 'node_modules'),
      'cache-key': expect.stringMatching(/-[0-9a-f]{64}$/),
    },
  });
  expect(summary).toMatch(/^#.*PASS/);
  expect(readdirSync(outputs.reports ?? '')).toEqual(expect.arrayContaining(['conformance', 'output.txt']));
  expect(sudo).toEqual([`-n sysctl -q ${setting}=0`, `-n sysctl -q ${setting}=1`]);
});

test('a failing run fails the job, and its summary has the steps', async () => {
  // After 20 writes every read of this node is stale, so the run fails with any seed and timing.
  const node = `--cmd 'node ${user.checkout}/lab/cli/testdata/single-node.mjs' --env SINGLE_NODE_BUG=reads-are-stale`;
  const run = `test ${node} --cluster process --nodes 1 --nemesis none --time 60 --no-shrink`;
  const { exitCode, outputs, summary } = await runAction({ run });
  expect([exitCode, outputs['exit-code']]).toEqual([1, '1']);
  expect(summary).toMatch(/^#.*FAIL[^]*^ +[\d.]+ s +\S/m);
  const [folder = '', ...others] = readdirSync(outputs.reports ?? '').toSorted();
  expect(others).toEqual(['output.txt']);
  expect(readdirSync(join(outputs.reports ?? '', folder))).toContain('report.html');
});

test('replay stores its run with the reports, and its summary has the verdict', async () => {
  const file = join(user.home, 'write.scenario');
  writeFileSync(file, '# a write is read back\nnodes 1\nwrite x\nread x\n');
  const node = `--cmd 'node ${user.checkout}/lab/cli/testdata/single-node.mjs' --cluster process`;
  const { exitCode, outputs, summary } = await runAction({ run: `replay ${file} ${node}` });
  expect({ exitCode, summary }).toEqual({ exitCode: 0, summary: expect.stringMatching(/^#.*PASS/) });
  const [folder = ''] = readdirSync(outputs.reports ?? '').toSorted();
  expect(readdirSync(join(outputs.reports ?? '', folder))).toContain('report.html');
});

test('verify stores its files with the reports, and its summary has the failure', async () => {
  const { exitCode, outputs, summary } = await runAction({ run: 'verify --stage api --cmd false' });
  expect(exitCode).toBe(1);
  expect(summary).toMatch(/^ +FAIL /m);
  expect(readdirSync(outputs.reports ?? '').toSorted()).toEqual([
    '.exit-code.json',
    expect.stringMatching(/-verify$/),
    'api',
    'junit.xml',
    'last-failures',
    'output.txt',
    'summary.md',
    'verify.html',
  ]);
});

test("with sudo, the lab has the job's variables, and no command line has their values", async () => {
  const token = 'a "secret" of\n$(two) lines';
  const run = `verify --stage api --cmd 'sh -c "env > ${user.home}/seen"'`;
  const { exitCode, outputs, sudo } = await runAction({ run, sudo: 'true' }, undefined, {
    TOKEN: token,
    USER: 'runner',
  });
  expect(exitCode).toBe(1);
  const seen = `\n${readFileSync(join(user.home, 'seen'), 'utf8')}`;
  for (const variable of [`TOKEN=${token}\n`, `HOME=${user.home}\n`, `${user.home}/bin:`, 'USER=root\n'])
    expect(seen).toContain(variable);
  expect(sudo.join()).not.toContain('secret');
  expect(sudo.at(-1)).toMatch(`-n chown -R `);
  expect(readdirSync(outputs.reports ?? '')).toContain('verify.html');
});

test.each([
  ['INT', 'false'],
  ['TERM', 'true'],
] as const)('a step that is cancelled with SIG%s still has a verdict (sudo: %s)', async (signal, sudo) => {
  const node = `--cmd 'node ${user.checkout}/lab/cli/testdata/single-node.mjs'`;
  const { outputs, summary } = await runAction(
    { run: `test ${node} --nodes 1 --nemesis none --time 120`, sudo },
    signal,
  );
  expect(outputs['exit-code']).toBe('3');
  expect(summary).toMatch(/^## UNDECIDED[^]*interrupted/);
});

test('an error of the lab goes to the summary', async () => {
  const { exitCode, summary } = await runAction({ run: 'test --no-such-flag' });
  expect({ exitCode, summary }).toEqual({
    exitCode: 64,
    summary: expect.stringContaining('--no-such-flag'),
  });
});

test.each([
  [{ run: '' }, 'empty'],
  [{ run: "test --cmd './my-node" }, 'quotes'],
  [{ run: 'test --out here' }, '--out'],
  [{ run: 'test', sudo: 'yes' }, '"sudo"'],
])('rejects the inputs %j', async (inputs, cause) => {
  const { exitCode, stdout } = await runAction(inputs);
  expect({ exitCode, stdout }).toEqual({
    exitCode: 64,
    stdout: expect.stringMatching(new RegExp(`^::error.*${cause}`)),
  });
});
