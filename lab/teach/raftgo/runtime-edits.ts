/**
 * Edits of Go's runtime that keep print statements from changing a seeded run. They are applied by overlay,
 * so the installed Go is not changed.
 */
import { readFile } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { shellWord } from '../../support/shell-word.ts';
import { runGo } from './go-tool.ts';
import type { Overlay } from './overlay.ts';

/** Replaces the first occurrence of `from` in a file, whose path is relative to the package `runtime`. */
export interface RuntimeEdit {
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

const edits: readonly RuntimeEdit[] = [
  // Printing can create maps, and each map would take a number from the runtime's random stream.
  {
    file: 'rand.go',
    from: 'func maps_rand() uint64 {',
    to: 'func maps_rand() uint64 { if true { return labSeed }',
  },
  // Allocations use the same stream as `select`, so `select` gets one of its own.
  {
    file: 'select.go',
    from: 'cheaprandn(uint32(norder + 1))',
    to: 'uint32(labNext(&labSelect) % uint64(norder+1))',
  },
  // Timers of the same instant fire in the order in which they were started. Otherwise the order depends on
  // the shape of a heap that also holds the garbage collector's timer. The edit closes the `if` around this
  // line, so that it applies to all timers.
  { file: 'time.go', from: 't.rand = cheaprand()', to: '}; { labTimers++; t.rand = labTimers' },
];

const addedFile = {
  name: 'lab.go',
  text: `package runtime

var labSeed, labSelect uint64
var labTimers uint32

func init() {
	for _, c := range gogetenv("RAFT_LAB_SEED") {
		labSelect = labSelect*31 + uint64(c)
	}
	labSeed = labNext(&labSelect)
}

// labNext is the generator SplitMix64.
//
//go:nosplit
func labNext(state *uint64) uint64 {
	*state += 0x9e3779b97f4a7c15
	z := (*state ^ *state>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}
`,
};

/**
 * Returns the edited files of the runtime, or undefined if an edit does not fit the installed version of Go.
 * @param go the folder and the environment in which Go will build. They select the toolchain.
 * @param extra further edits
 * @param needsOnlyExtra whether to leave out those of this module's own edits that do not fit
 */
export async function runtimeOverlay(
  go: Parameters<typeof runGo>[1],
  extra: readonly RuntimeEdit[] = [],
  { needsOnlyExtra = false } = {},
): Promise<Overlay | undefined> {
  const [root = '', modules = ''] = (await runGo(['env', 'GOROOT', 'GOMODCACHE'], go)).stdout.split('\n');
  // Go refuses overlays inside its module cache, which is where it keeps downloaded toolchains.
  if (root.startsWith(modules + sep)) return undefined;
  const folder = join(root, 'src/runtime');
  const overlay: Overlay = new Map([[join(folder, addedFile.name), addedFile.text]]);
  for (const edit of [...edits, ...extra]) {
    const { file, from, to } = edit;
    const path = join(folder, file);
    const text = overlay.get(path) ?? (await readFile(path, 'utf8').catch(() => ''));
    if (!text.includes(from) && (!needsOnlyExtra || extra.includes(edit))) return undefined;
    overlay.set(
      path,
      text.replace(from, () => to),
    );
  }
  return overlay;
}

const replaceOnce =
  '!done && (at = index($0, ENVIRON["FROM"])) { $0 = substr($0, 1, at - 1) ENVIRON["TO"] substr($0, at + length(ENVIRON["FROM"])); done = 1 } { print } END { exit !done }';

/**
 * Does the same as `runtimeOverlay` for a Go that the lab cannot read, such as one in a container. The shell
 * command writes `overlayFile` in the current folder, and fails if an edit does not fit.
 * @param extra further edits. Each must be within one line, and in a file that no other edit changes.
 */
export function editRuntimeInShell(extra: readonly RuntimeEdit[]): {
  readonly command: string;
  readonly overlayFile: string;
} {
  const folder = '_raft-lab-runtime';
  const all = [...edits, ...extra];
  const names = [addedFile.name, ...all.map(({ file }) => file)];
  const list = JSON.stringify({
    Replace: Object.fromEntries(names.map((name) => [`%s/${name}`, `${folder}/${name}`])),
  });
  const overlayFile = `${folder}/overlay.json`;
  const commands = [
    `runtime=$(env GOTOOLCHAIN=local go env GOROOT)/src/runtime`,
    `mkdir -p ${folder}`,
    `printf %s ${shellWord(addedFile.text)} > ${folder}/${addedFile.name}`,
    ...all.map(
      ({ file, from, to }) =>
        `FROM=${shellWord(from)} TO=${shellWord(to)} awk ${shellWord(replaceOnce)} "$runtime/${file}" > ${folder}/${file}`,
    ),
    `printf ${shellWord(list)} ${names.map(() => '"$runtime"').join(' ')} > ${overlayFile}`,
  ];
  return { command: commands.join(' && '), overlayFile };
}
