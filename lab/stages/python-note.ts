/** The Python starter also runs on older versions than it requires, where a student's correct code may fail. */
import { spawnSync } from 'node:child_process';
import type { NodeSpec } from '../cluster/node-spec.ts';
import { clusterKindOf } from '../hosts/choose-cluster.ts';
import { laterPythonError } from '../hosts/project/later-python-error.ts';
import { describeOlder, toolchains } from '../hosts/project/toolchains.ts';
import type { FailureScreen } from '../results/report/failure-screen.ts';

/** Only ends a hang. It must exceed the start of Python. */
const timeoutMs = 10_000;

/** Adds a note to the failure of a Python starter, if this machine's version of Python may explain it. */
export function withPythonNote(screen: FailureScreen, spec: NodeSpec): FailureScreen {
  const error = laterPythonError(screen);
  const older = error && describeOlder(toolchains.python, printedVersion(spec));
  if (older === undefined) return screen;
  const note = `${older} That may explain the ${error}. Install the required version as python3.`;
  return { ...screen, notes: [['version', note], ...(screen.notes ?? [])] };
}

function printedVersion(spec: NodeSpec): string {
  const { program, env } = spec;
  if (program.kind !== 'project' || program.manifest.steps !== true) return '';
  const [python = ''] = String(program.manifest.command).split(/[ ,]/);
  if (!toolchains.python.programs.test(python) || clusterKindOf(spec) !== 'process') return '';
  // With pyenv, the version depends on the folder.
  const { stdout, error } = spawnSync(python, ['--version'], {
    cwd: program.folder,
    env: { ...process.env, ...env },
    encoding: 'utf8',
    timeout: timeoutMs,
  });
  return error === undefined ? stdout : '';
}
