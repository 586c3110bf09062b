/** Connects the student's code and the course's network to the package `bridge/seeded`. */
import { join } from 'node:path';
import { importPath, sourcesIn } from '../course-folder.ts';
import { programFolder, replacePackage, resolveBridgeImports, type Overlay } from '../overlay.ts';
import { addInstrumentation } from '../wasm-overlay.ts';
import type { TestSuite } from './test-suite.ts';

const addedFile = 'raft-lab-seeded.go';
const killMethod = /^func\s*\(\w+ \*Raft\)\s*Kill\(\)\s*\{/m;
const callMethod = /^func\s*\(\w+ \*ClientEnd\)\s*Call\([^)]*\)[^{]*\{/m;
/** While a handler runs, the network keeps checking whether its server was killed. */
const serverCheck =
  /^(func \(\w+ \*Network\) [pP]rocessReq\(.*\{)((?:(?!\n\})[^])*time\.After\()(100 \* time\.Millisecond)/m;

/**
 * The addition to `labrpc` does not import `seeded`, which differs between solutions, so that Go can cache
 * the network and the tester.
 */
const networkAdditions = `package labrpc

import "time"

var RaftLabHook = func() {}

// Thousands of handlers wait in a server that hangs, so a long wait is checked less often.
func raftLabInterval(checks *int, usual time.Duration) time.Duration {
	if *checks++; *checks > 30 {
		return 30 * usual
	}
	return usual
}
`;

export async function addSeeding(
  overlay: Overlay,
  { course, ownFiles, isLaterLab }: TestSuite,
): Promise<void> {
  const own = programFolder(course);
  // The tester's own locks and loops stay as they are.
  await addInstrumentation(overlay, course, own, {
    files: ownFiles,
    tracksLocks: false,
    countsIterations: true,
  });
  await replacePackage(overlay, join(own, 'seeded'), 'seeded');
  overlay.set(join(own, 'seeded/built.go'), goBuilt(ownFiles.map(({ path }) => importPath(course, path))));
  const edit = async (folder: string, from: RegExp, to: string): Promise<void> => {
    for (const { path, text } of await sourcesIn(folder))
      if (from.test(text)) overlay.set(path, (overlay.get(path) ?? text).replace(from, to));
  };
  // A package is initialized after its imports, so even the student's global variables get seeded numbers.
  const raft = [`package ${course.packageName}`, 'import raftLabSeeded "bridge/seeded"'];
  if (course.skeleton === 'mit') {
    const network = join(course.source, 'labrpc');
    await edit(network, callMethod, `$&${isLaterLab ? 'defer ' : ''}RaftLabHook();`);
    await edit(network, serverCheck, '$1raftLabChecks := 0;$2raftLabInterval(&raftLabChecks, $3)');
    overlay.set(join(network, addedFile), networkAdditions);
    raft.push(
      `import raftLabNetwork "${importPath(course, network)}"`,
      `func init() { raftLabNetwork.RaftLabHook = raftLabSeeded.${isLaterLab ? 'AfterCall' : 'BeforeCall'} }`,
    );
  }
  await edit(course.folder, killMethod, '$&raftLabBeforeKill();');
  raft.push('func raftLabBeforeKill() { raftLabSeeded.BeforeKill() }\n');
  overlay.set(join(course.folder, addedFile), raft.join('\n'));
  resolveBridgeImports(overlay, course, { seeded: join(own, 'seeded'), schedule: join(own, 'schedule') });
}

/** Generates bridge/seeded/built.go. */
const goBuilt = (ownFiles: readonly string[]): string => `package seeded

import ("encoding/gob"; "os")

var ownFiles = map[string]bool${JSON.stringify(Object.fromEntries(ownFiles.map((path) => [path, true])))}
var onEncode, onWrite = &gob.LabHook, &os.LabHook
`;
