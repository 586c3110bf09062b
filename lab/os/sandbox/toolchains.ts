/**
 * Finds the files that count as toolchains: the system's software, and the programs on the PATH with their libraries.
 * An installation in a home folder often lies beside private files, as `~/.cargo/bin` lies beside a token. So its
 * parent folder is shown only if a file there proves that the whole folder is one toolchain.
 */
import { existsSync, lstatSync, readdirSync, readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { toolchainFolders } from './variables.ts';

const systemPrograms = ['/usr/bin', '/usr/sbin', '/bin', '/sbin'];
const systemFolders = [
  '/usr',
  '/bin',
  '/sbin',
  '/lib',
  '/lib32',
  '/lib64',
  '/opt',
  '/nix/store',
  '/gnu/store',
];
/** The entries of /etc that runtimes read. */
const systemSettings =
  /^(?:alternatives|ld\.so\..*|ld-musl.*|hosts|nsswitch\.conf|protocols|services|localtime|os-release|mime\.types|crypto-policies|java.*|maven|python.*)$/;
/** The folders around these also hold private keys. */
const certificates = ['/etc/ssl/certs', '/etc/ssl/openssl.cnf', '/etc/pki/ca-trust', '/etc/pki/tls/certs'];
/** Runtimes read the number of cores and the limits of their cgroup here. */
const kernelFacts = ['/sys/devices/system/cpu', '/sys/fs/cgroup'];

/** Go, a JDK, Maven, a virtual environment, Conda, and version managers such as pyenv. */
const installationMarks = ['pkg/tool', 'lib/modules', 'bin/m2.conf', 'pyvenv.cfg', 'conda-meta', 'shims'];
const libraryFolders = ['lib', 'lib64', 'libexec', 'include'];
/** The limit of Linux is 40, but no installer chains more than a few. */
const linksMax = 8;

let latest: { readonly key: string; readonly paths: readonly string[] } | undefined;

/** Some of the paths may not exist. */
export function toolchainPaths(): readonly string[] {
  const { PATH: path = [], ...others } = toolchainFolders();
  const named = Object.values(others).flat();
  const key = JSON.stringify([path, named]);
  if (latest?.key === key) return latest.paths;
  const settings = namesIn('/etc').filter((name) => systemSettings.test(name));
  const paths = [
    ...systemFolders,
    ...settings.map((name) => join('/etc', name)),
    ...certificates,
    ...kernelFacts,
    ...named,
    process.execPath,
    ...path.flatMap(installationOf),
    ...path.flatMap(linkedPrograms),
  ];
  latest = { key, paths: [...new Set(paths)] };
  return latest.paths;
}

function installationOf(programs: string): string[] {
  if (!['bin', 'sbin', 'shims'].includes(basename(programs))) return [programs];
  const prefix = dirname(programs);
  const isWhole = installationMarks.some((mark) => existsSync(join(prefix, mark)));
  return [programs, ...libraryFolders.map((name) => join(prefix, name)), ...(isWhole ? [prefix] : [])];
}

/** Returns what the symlinks in a folder lead to. Those of npm lead to a project's own tools, and are left out. */
function linkedPrograms(folder: string): string[] {
  if (systemPrograms.includes(folder) || basename(folder) === '.bin') return [];
  return namesIn(folder)
    .flatMap((name) => targetsOf(join(folder, name)))
    .flatMap((file) => (basename(dirname(file)) === 'bin' ? installationOf(dirname(file)) : [file]));
}

/** Returns each step from a symlink to a file. Returns none if it leads to anything else. */
function targetsOf(link: string, linksLeft = linksMax): string[] {
  try {
    if (linksLeft === 0 || !lstatSync(link).isSymbolicLink() || !lstatSync(realpathSync(link)).isFile())
      return [];
    const target = resolve(realpathSync(dirname(link)), readlinkSync(link));
    return [target, ...targetsOf(target, linksLeft - 1)];
  } catch {
    return [];
  }
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}
