/** Reads the field `simulation` of a built project's manifest. */
import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { argvOf } from '../../../cluster/node-spec.ts';
import type { BuiltNode } from '../../../hosts/choose-cluster.ts';
import { isGradedCopy } from '../../../os/sandbox/sandbox.ts';
import { messageOf, usage } from '../../../support/lab-error.ts';
import { helpersKeepState } from '../../sources/helper-files.ts';
import { prepareGuestProcesses } from './guest-process.ts';
import type { GuestProgram } from './guest.ts';
import { loadSandboxedGuest } from './sandboxed-guest.ts';
import { threadScript } from './typescript/thread-script.ts';

export interface BuiltGuest {
  readonly node: Pick<BuiltNode, 'spec' | 'program' | 'kind'>;
  readonly program: GuestProgram;
}

/** Nearly every test starts this many nodes first. */
const processesAhead = 3;

/**
 * Returns undefined if the node has not opted in, or was built for containers. Unless grading has made the
 * folder, the guest may run in this process, so grading calls `loadSandboxedGuest` instead.
 * @throws LabError `usage` if a source file cannot be read
 */
export async function loadGuest(node: BuiltGuest['node']): Promise<BuiltGuest | undefined> {
  const { spec, program, kind } = node;
  const manifest = spec.program.kind === 'project' ? spec.program.manifest : undefined;
  if (
    manifest?.simulation === undefined ||
    program.kind !== 'command' ||
    kind !== 'process' ||
    spec.adapter !== undefined
  )
    return undefined;
  const { directory } = program;
  const { simulation } = manifest;
  // A replay of a graded run names the submission's copy. The watchdog ends its processes.
  if (await isGradedCopy(directory))
    return { node, program: (await loadSandboxedGuest(directory, simulation)).program };
  const sources = await Promise.all(
    simulation.sources.map(async (path) => {
      const text = await readFile(join(directory, path), 'utf8').catch((error: unknown) => {
        throw usage(`Cannot read ${path}: ${messageOf(error)}. Correct simulation.sources in raft-lab.json.`);
      });
      return { path, text };
    }),
  );
  const [executable, ...args] = argvOf(simulation.command);
  // The Node on the PATH may be too old to run TypeScript.
  const usesOwnNode = executable === 'node' && Boolean(process.features.typescript);
  const argv = [usesOwnNode ? process.execPath : executable, ...args];
  const command = { argv, directory, env: spec.env, build: randomUUID() };
  const script = usesOwnNode ? await threadScript(command, manifest) : undefined;
  const launch = { ...command, script, isSingleUse: await helpersKeepState(directory, manifest) };
  if (script === undefined) prepareGuestProcesses(launch, processesAhead);
  return { node: { spec, program, kind }, program: { launch, sources } };
}
