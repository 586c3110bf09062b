/**
 * Downloads the public packages that a submission's Cargo.toml or go.mod lists into its copy, so that its build needs no
 * network. These commands have one, so they must neither run the submission's code nor read its settings.
 */
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { BuildLimits } from '../../../hosts/build-watch.ts';
import { limitedCommand } from '../../../hosts/project/limited-command.ts';
import { withGrants, type Grants, type Sandbox } from '../../../os/sandbox/sandbox.ts';
import { networkGrants } from '../../../os/sandbox/variables.ts';
import { runGo } from '../../raftgo/go-tool.ts';
import { readSource } from '../../sources/starters.ts';

export interface BuildControl {
  readonly limits: BuildLimits;
  readonly signal: AbortSignal;
}

interface PackageManager {
  /** The file that lists the packages, and what it contains if there are any. */
  readonly file: string;
  readonly lists: RegExp;
  /** A shell command that fills the empty folder `$PACKAGES`. It starts in the copy. */
  readonly fetch: string;
  readonly grants: () => Grants | Promise<Grants>;
  /** Returns the variables with which a build finds the packages. */
  readonly variables: (packages: string) => Record<string, string>;
}

const cargo: PackageManager = {
  file: 'Cargo.toml',
  lists: /dependencies/,
  // Cargo and Rustup take settings from the working folder, which can name programs to run.
  fetch: `manifest=$PWD/Cargo.toml && cd / && if [ -r "$MIRRORS" ]; then set -- --config "$MIRRORS"; fi &&
    CARGO_HOME=$PACKAGES/downloads cargo "$@" vendor --respect-source-config --manifest-path "$manifest" "$PACKAGES/crates" >"$PACKAGES/config.toml" &&
    rm -rf "$PACKAGES/downloads"`,
  grants() {
    const mirrors = join(process.env.CARGO_HOME ?? join(homedir(), '.cargo'), 'config.toml');
    // A dependency in a Git repository could name any host.
    const noGit = { CARGO_NET_GIT_FETCH_WITH_CLI: 'true', GIT_ALLOW_PROTOCOL: 'none' };
    return { readable: [mirrors], variables: { MIRRORS: mirrors, ...noGit } };
  },
  variables: (packages) => ({ CARGO_HOME: packages }),
};

const go: PackageManager = {
  file: 'go.mod',
  lists: /\brequire\b/,
  fetch: 'GOMODCACHE=$PACKAGES GOPATH=$PACKAGES go mod download -modcacherw',
  async grants() {
    const { stdout } = await runGo(['env', 'GOPROXY'], { cwd: '/' });
    // Without a proxy, Go asks the host that a module names.
    const proxies = stdout.trim().replace(/[,|]?\bdirect$/, '');
    return { variables: { GOPROXY: proxies || 'off', GOENV: 'off', GOWORK: 'off', GOTOOLCHAIN: 'local' } };
  },
  variables: (packages) => ({ GOMODCACHE: packages }),
};

/**
 * A failed download is no verdict. The build then fails for the same error, or tries the network itself.
 * @returns the variables for the build, and the output of the downloads that have failed
 */
export async function fetchPackages(
  sandbox: Sandbox,
  { limits, signal }: BuildControl,
): Promise<{ readonly variables: Record<string, string>; readonly errors: string }> {
  const variables: Record<string, string> = {};
  let errors = '';
  for (const [name, manager] of Object.entries({ cargo, go })) {
    if (!manager.lists.test((await readSource(sandbox.directory, manager.file)) ?? '')) continue;
    const packages = join(sandbox.directory, `.raft-lab-${name}`);
    const online = withGrants(withGrants(sandbox, networkGrants()), await manager.grants());
    const { problem, output } = await limitedCommand(
      `rm -rf "$PACKAGES" && mkdir "$PACKAGES" && ${manager.fetch}`,
      withGrants(online, { variables: { PACKAGES: packages, HOME: packages } }),
      limits,
      signal,
    );
    Object.assign(variables, manager.variables(packages));
    if (problem !== undefined) errors += output;
  }
  return { variables, errors };
}
