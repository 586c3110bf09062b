/**
 * `make bench-install`: compares the install times of HEAD and an earlier commit. Every install starts with an
 * empty npm cache and uses the system's Node, and the two commits take turns. Exits with code 1 if an install of
 * HEAD takes more than half the time. The arguments are the earlier commit and the number of rounds.
 */
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { home, median, run, temporaryDirectory } from './session.ts';

const [baseline = '', rounds = '1'] = process.argv.slice(2);
const ratioMax = 0.5;
const commits = [baseline, 'HEAD'].map((name) => run('git', ['rev-parse', '--short', name]).trim());
const directory = temporaryDirectory('raft-lab-bench-install');
const project = join(directory, 'project');

process.env.PATH = process.env.PATH?.split(delimiter)
  .filter((folder) => !folder.includes('node_modules'))
  .join(delimiter);
process.env.npm_config_cache = join(directory, 'cache');
delete process.env.NODE_COMPILE_CACHE;

/** `prepare` is not timed. The scripts get the repository as `$1` and the commit as `$2`. */
const installs = [
  {
    name: 'before the first make jepsen',
    prepare: 'git clone -q "$1" . && git checkout -q "$2"',
    // With the lab replaced by `true`, only the target's prerequisites remain.
    install: 'make jepsen RAFT_LAB=true',
  },
  {
    name: 'from git',
    prepare: 'echo {} > package.json',
    // The first call is included, because on an old Node it downloads the pinned one.
    install: 'npm install --save-dev "git+file://$1#$(git -C "$1" rev-parse "$2")" && npx raft-lab --version',
  },
  {
    name: 'from the git branch "package"',
    // A commit without `make package-branch` is installed as it is. The build has an npm cache of its own.
    prepare: `echo {} > package.json && git clone -q "$1" lab && (cd lab && git checkout -q "$2" && git branch package &&
      if grep -q ^package-branch: Makefile; then npm_config_cache=$PWD/.cache/npm make package-branch >/dev/null 2>&1; fi)`,
    install: 'npm install --save-dev "git+file://$PWD/lab#package" && npx raft-lab --version',
  },
];

interface Sample {
  readonly wall: number;
  readonly cpu: number;
  readonly packages: number;
}

function measure({ prepare, install }: (typeof installs)[number], commit: string): Sample {
  for (const folder of [project, join(directory, 'cache')]) rmSync(folder, { recursive: true, force: true });
  mkdirSync(project);
  const script = `cd "$0" && ${prepare} && TIMEFORMAT='%R %U %S' && { time { ${install}; } >&3 2>&3; } 3>&2 2>&1`;
  const times = run('bash', ['-c', script, project, home, commit]);
  const [wall = NaN, user = NaN, system = NaN] = times.replaceAll(',', '.').split(' ').map(Number);
  const installed = readFileSync(join(project, 'node_modules/.package-lock.json'), 'utf8');
  const paths = Object.keys((JSON.parse(installed) as { packages: object }).packages);
  return {
    wall,
    cpu: user + system,
    packages: paths.filter((path) => path.includes('node_modules/')).length,
  };
}

const figures = ['wall', 'cpu', 'packages'] as const;
const row = (name: string, cells: readonly string[]): void =>
  void process.stdout.write(`${name.padEnd(32)}${cells.map((cell) => cell.padStart(10)).join('')}\n`);

for (const install of installs) {
  row(install.name, ['wall s', 'CPU s', 'packages']);
  const sides = commits.map((commit) => ({ commit, samples: new Array<Sample>() }));
  for (let round = 0; round < Number(rounds); round++)
    for (const { commit, samples } of round % 2 === 0 ? sides : sides.toReversed()) {
      const sample = measure(install, commit);
      samples.push(sample);
      row(`  ${commit}`, [sample.wall.toFixed(1), sample.cpu.toFixed(1), String(sample.packages)]);
    }
  const ratios = figures.map((figure) => {
    const [before = NaN, now = NaN] = sides.map(({ samples }) => median(samples.map((each) => each[figure])));
    return now / before;
  });
  row(
    '  ratio of the medians',
    ratios.map((ratio) => ratio.toFixed(2)),
  );
  if (!ratios.every((ratio) => ratio <= ratioMax)) process.exitCode = 1;
}
