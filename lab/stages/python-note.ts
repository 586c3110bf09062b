import { spawnSync } from 'node:child_process';
import type { NodeSpec } from '../cluster/node-spec.ts';
import { clusterKindOf } from '../hosts/choose-cluster.ts';
import { olderPythonRemark, pythonProgram, pythonVersionIn } from '../hosts/project/older-python.ts';
import type { FailureScreen } from '../results/report/failure-screen.ts';

/** Only ends a hang. It must exceed the start of Python. */
const timeoutMs = 10_000;

/** Adds a note to the failure of a Python starter, if this machine's version of Python may explain it. */
export function withPythonNote(screen: FailureScreen, spec: NodeSpec): FailureScreen {
  const remark = olderPythonRemark(screen, () => versionOf(spec));
  if (remark === undefined) return screen;
  const note = `${remark} Install that version as python3, or rewrite the line for the older one.`;
  return { ...screen, notes: [['version', note], ...(screen.notes ?? [])] };
}

function versionOf(spec: NodeSpec): string | undefined {
  const { program, env } = spec;
  if (program.kind !== 'project' || program.manifest.steps !== true) return undefined;
  const python = pythonProgram(program.manifest.command);
  if (python === undefined || clusterKindOf(spec) !== 'process') return undefined;
  // With pyenv, the version depends on the folder.
  const { stdout, error } = spawnSync(python, ['--version'], {
    cwd: program.folder,
    env: { ...process.env, ...env },
    encoding: 'utf8',
    timeout: timeoutMs,
  });
  return error === undefined ? pythonVersionIn(stdout) : undefined;
}
