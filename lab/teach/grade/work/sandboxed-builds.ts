/** Runs builds as processes, and decides what each gets besides its copy and the toolchains. */
import type { BuildEnd } from '../../../hosts/build-watch.ts';
import { limitedCommand } from '../../../hosts/project/limited-command.ts';
import { sandboxFor, withGrants } from '../../../os/sandbox/sandbox.ts';
import { networkGrants } from '../../../os/sandbox/variables.ts';
import { withGoCaches } from '../../raftgo/go-environment.ts';
import type { StarterProject } from '../../sources/plumbing.ts';
import { fetchPackages, type BuildControl } from './fetch-packages.ts';

export const howToGetPackages =
  'The build tried to reach the network, which builds lack. If it downloads packages, grade again with --build-network, or have the submission include them (docs/teach/large-classes.md#packages).';

/** Package managers would otherwise try again for a minute. */
const noRetries = { CARGO_NET_RETRY: '0', PIP_RETRIES: '0', npm_config_fetch_retries: '0' };

/** Runs a `go` command that the lab has written. It takes modules only from the grader's cache. */
export async function buildCourseCode(
  line: string,
  copy: string,
  { limits, signal }: BuildControl,
): Promise<BuildEnd> {
  return limitedCommand(line, await withGoCaches(await sandboxFor(copy)), limits, signal);
}

/**
 * Runs the build command of a manifest.
 * @param project set if that is the manifest of the lab's own starter
 */
export async function buildInSandbox(
  line: string,
  copy: string,
  project: StarterProject | undefined,
  { limits, signal }: BuildControl,
): Promise<BuildEnd> {
  const bare = await sandboxFor(copy);
  // With an empty cache, Go would compile its standard library for each student.
  const isGoStarter = project?.manifest.simulation.sources[0] === 'raft.go';
  const sandbox = isGoStarter ? await withGoCaches(bare) : bare;
  if (sandbox.buildsHaveNetwork)
    return limitedCommand(line, withGrants(sandbox, networkGrants()), limits, signal);
  const { variables, errors } = await fetchPackages(bare, { limits, signal });
  const offline = withGrants(sandbox, { variables: { ...noRetries, ...variables } });
  const end = await limitedCommand(line, offline, limits, signal);
  return end.lackedNetwork === true ? { ...end, output: `${end.output}${errors}` } : end;
}
