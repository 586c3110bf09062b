/** Finds released programs and libraries, or installs them into a cache folder. Nothing here needs root. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { messageOf } from '../../lab/support/lab-error.ts';
import { print } from '../support/commits.ts';
import { run } from '../support/session.ts';

/** A release that the benchmark can install. */
export interface Release {
  /** The release's folder in the cache. The name includes the version, so that a new pin installs again. */
  readonly name: string;
  /** What the user can do if the installation fails. */
  readonly remedy: string;
  readonly install: (folder: string) => void;
}

/** Written last, so that an interrupted installation is redone. A conda environment cannot be renamed instead. */
const completeMark = '.installed';

export function onPath(program: string): string | undefined {
  const folders = (process.env.PATH ?? '').split(delimiter);
  return folders.map((folder) => join(folder, program)).find((file) => existsSync(file));
}

/** Returns the release's folder. Throws an error with the remedy if it cannot be installed. */
export function installed(cache: string, { name, remedy, install }: Release): string {
  const folder = join(cache, name);
  if (existsSync(join(folder, completeMark))) return folder;
  print(`installing ${folder}`);
  try {
    mkdirSync(cache, { recursive: true });
    rmSync(folder, { recursive: true, force: true });
    install(folder);
    writeFileSync(join(folder, completeMark), '');
  } catch (error) {
    throw new Error(`${name} could not be installed. ${remedy}\n${messageOf(error).trim()}`, {
      cause: error,
    });
  }
  return folder;
}

/** Returns the program's path. An installed release comes before the PATH, so that a prepared cache fixes the versions. */
export function programOf(cache: string, program: string, release: Release): string {
  const isCached = existsSync(join(cache, release.name, completeMark));
  return (isCached ? undefined : onPath(program)) ?? join(installed(cache, release), 'bin', program);
}

/** Returns the first version number that the program prints. */
export function versionOf(program: string, argument = '--version'): string {
  const output = run('env', [`PATH=${pathWith([program])}`, program, argument]);
  return /\d+\.\d+\.\d+/.exec(output)?.[0] ?? 'of unknown version';
}

/** Returns a PATH that finds these programs, and those beside them, such as RabbitMQ's Erlang. */
export function pathWith(programs: readonly string[]): string {
  const added = programs.filter((program) => onPath(basename(program)) !== program).map(dirname);
  return [...added, process.env.PATH].join(delimiter);
}

/** Returns the version of a Debian package, for a program that cannot print its own. */
export function debianVersionOf(name: string): string {
  const query = spawnSync('dpkg-query', ['--show', '--showformat=${Version}', name], { encoding: 'utf8' });
  return query.status === 0 ? query.stdout : 'of unknown version';
}

export function condaPackage(name: string, version: string): Release {
  return {
    name: `${name}-${version}`,
    remedy: `Put ${name} on the PATH, or micromamba, which installs it from conda-forge.`,
    install(folder) {
      const channel = ['--override-channels', '--channel', 'conda-forge'];
      run('micromamba', ['create', '--yes', '--quiet', '--prefix', folder, ...channel, `${name}=${version}`]);
    },
  };
}

export function goProgram(name: string, module: string, version: string): Release {
  return {
    name: `${name}-${version}`,
    remedy: `Put ${name} on the PATH, or Go 1.24 or newer, which builds it.`,
    install: (folder) =>
      void run('env', [`GOBIN=${join(folder, 'bin')}`, 'go', 'install', `${module}@v${version}`]),
  };
}

export function pythonPackage(name: string, version: string): Release {
  return {
    name: `${name}-${version}`,
    remedy: 'Install python3 with pip (Debian: apt install python3-pip).',
    install: (folder) =>
      void run('python3', ['-m', 'pip', 'install', '--target', folder, `${name}==${version}`]),
  };
}
