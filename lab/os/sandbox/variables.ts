/** The environment variables that a submission gets. It inherits no others. */
import { homedir } from 'node:os';
import { delimiter, isAbsolute, join, resolve } from 'node:path';
import type { Grants, Sandbox } from './sandbox.ts';

/** Each names folders of toolchains, which the sandbox then shows. */
const folderVariables = [
  'JAVA_HOME',
  'GOROOT',
  'RUSTUP_HOME',
  'PYENV_ROOT',
  'DOTNET_ROOT',
  'LD_LIBRARY_PATH',
  'LIBRARY_PATH',
  'CPATH',
];
const plainVariables = ['LANG', 'LC_ALL', 'LC_CTYPE', 'TZ', 'RUSTUP_TOOLCHAIN', 'PYENV_VERSION'];

/** Each names the certificates that a download trusts. */
const certificateVariables = ['SSL_CERT_FILE', 'SSL_CERT_DIR', 'NODE_EXTRA_CA_CERTS', 'PIP_CERT'];
const downloadVariables = [
  ...['http_proxy', 'https_proxy', 'no_proxy'].flatMap((name) => [name, name.toUpperCase()]),
  'GOPROXY',
  'npm_config_registry',
  'PIP_INDEX_URL',
];

export function sandboxEnvironment({ directory, isConfined, variables }: Sandbox): Record<string, string> {
  return {
    ...inherited(plainVariables),
    ...Object.fromEntries(
      Object.entries(toolchainFolders()).map(([name, folders]) => [name, folders.join(delimiter)]),
    ),
    // A confined command has a /tmp of its own.
    ...(!isConfined && inherited(['TMPDIR'])),
    HOME: directory,
    USER: 'student',
    // A build that tries to reach the network is not graded, so no tool may do so by itself.
    npm_config_update_notifier: 'false',
    PIP_DISABLE_PIP_VERSION_CHECK: '1',
    ...variables,
  };
}

/**
 * Returns the folders that `PATH` and the toolchains' variables name. A relative or empty entry is left out: the
 * sandbox is started in the copy, and would itself take programs and libraries from there.
 */
export function toolchainFolders(): Readonly<Record<string, readonly string[]>> {
  // Rustup looks for its toolchains in the home folder, and a submission has another.
  const lists = { RUSTUP_HOME: join(homedir(), '.rustup'), ...inherited(['PATH', ...folderVariables]) };
  return Object.fromEntries(
    Object.entries(lists).flatMap(([name, list]) => {
      const folders = list.split(delimiter).filter((folder) => isAbsolute(folder));
      return folders.length === 0 ? [] : [[name, folders.map((folder) => resolve(folder))]];
    }),
  );
}

/** Returns what a build needs to download packages as the grader would. */
export function networkGrants(): Grants {
  const certificates = inherited(certificateVariables);
  return {
    keepsNetwork: true,
    readable: ['/etc/resolv.conf', ...Object.values(certificates)],
    variables: { ...certificates, ...inherited(downloadVariables) },
  };
}

function inherited(names: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    names.flatMap((name) => (process.env[name] === undefined ? [] : [[name, process.env[name]]])),
  );
}
