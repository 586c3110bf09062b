/** Computes the overlay and the flags that build a student's Raft as a WebAssembly module for the simulator. */
import { basename, join, relative } from 'node:path';
import { importPath, type CourseFolder } from './course-folder.ts';
import { instrument } from './instrument.ts';
import {
  overlayFor,
  programFolder,
  replacePackage,
  resolveBridgeImports,
  type FieldMap,
  type Overlay,
  ownFilesOf,
} from './overlay.ts';
import type { RuntimeEdit } from './runtime-edits.ts';
import type { SourceMap } from '../../formats/recording/source-map.ts';
import { serviceOverlayFor } from './service-overlay.ts';

export const wasmSettings = { GOOS: 'wasip1', GOARCH: 'wasm' };

/** Growing a stack is slow in WebAssembly, and most goroutines that handle a message would do it twice. */
export const wasmRuntimeEdits: readonly RuntimeEdit[] = [
  {
    file: 'stack.go',
    from: 'var startingStackSize uint32 = fixedStack',
    to: 'var startingStackSize uint32 = 16 << 10',
  },
];

export function wasmBuildFlags({ skeleton, files }: CourseFolder, hasRuntimeEdits: boolean): string[] {
  // Old versions of logrus and go-isatty cannot detect a terminal in WebAssembly, and this tag removes that code.
  // Go allows no overlay for a module. The tag slows down protobuf, so TinyKV gets it only if necessary.
  const isTagged = skeleton === 'mit' || files.some(({ text }) => text.includes('/logrus"'));
  return [
    '-buildmode=c-shared',
    `-ldflags=-w${hasRuntimeEdits ? ' -X main.hasRuntimeEdits=1' : ''}`,
    ...(isTagged ? ['-tags=appengine'] : []),
  ];
}

export interface Instrumentation {
  /**
   * Whether the package `sync` is replaced with one whose locks know their holder. That explains a deadlock,
   * and does not change a run.
   */
  readonly tracksLocks: boolean;
  /** The files to instrument. The default is all of the student's. */
  readonly files?: CourseFolder['files'];
  /** As for `instrument`. */
  readonly countsIterations?: boolean;
}

export async function wasmOverlayFor(
  course: CourseFolder,
  fieldMap: FieldMap,
  instrumentation: Instrumentation,
): ReturnType<typeof overlayFor> {
  const { overlay, program } = await (course.service === undefined
    ? overlayFor(course, fieldMap)
    : serviceOverlayFor(course, course.service));
  const folder = programFolder(course);
  const map = await addInstrumentation(overlay, course, folder, instrumentation);
  // The simulator has no files with time zones. Go's own copy of them would slow down every other node's start.
  if (ownFilesOf(course).some(({ text }) => text.includes('LoadLocation')))
    overlay.set(
      join(course.folder, 'raft-lab-zones.go'),
      `package ${course.packageName}\n\nimport _ "time/tzdata"\n`,
    );
  for (const name of ['host', 'fields']) await replacePackage(overlay, join(folder, name), name);
  const places = ['host', 'fields', 'schedule', 'sync'].map((name) => [name, join(folder, name)] as const);
  resolveBridgeImports(overlay, course, Object.fromEntries(places));
  // A JSON string is also a Go string.
  overlay.set(
    join(folder, 'source_map.go'),
    `package main\n\nconst sourceMap = ${JSON.stringify(JSON.stringify(map))}\n`,
  );
  return { overlay, program };
}

/** Instruments the student's files in the overlay, and adds the packages `schedule` and `sync` to `folder`. */
export async function addInstrumentation(
  overlay: Overlay,
  course: CourseFolder,
  folder: string,
  { tracksLocks, files: chosen = ownFilesOf(course), countsIterations }: Instrumentation,
): Promise<SourceMap> {
  const [schedule, sync] = [join(folder, 'schedule'), join(folder, 'sync')];
  const { service } = course;
  // A service has several packages, whose files may have the same names.
  const top = service === undefined ? course.folder : course.source;
  const nameOf = (path: string): string => (service === undefined ? basename(path) : relative(top, path));
  const sources = chosen.flatMap(({ path, text }) => {
    const current = overlay.get(path);
    return current === null ? [] : [{ path, name: nameOf(path), text: current ?? text }];
  });
  const { files, sites, blocks } = instrument(
    sources,
    {
      schedule: importPath(course, schedule),
      sync: tracksLocks ? importPath(course, sync) : undefined,
    },
    countsIterations,
  );
  for (const { path, text } of files) overlay.set(path, text);
  await replacePackage(overlay, schedule, 'schedule');
  await replacePackage(overlay, sync, 'sync');
  overlay.set(
    join(schedule, 'sizes.go'),
    `package schedule\n\nconst sites, blocks = ${sites.length}, ${blocks.length}\n`,
  );
  resolveBridgeImports(overlay, course, { schedule });
  return {
    packagePath: importPath(course, top),
    service: service && { api: service.api, raft: nameOf(course.folder) },
    files: files.map(({ path }) => nameOf(path)),
    sources: chosen
      .filter(({ path }) => overlay.get(path) !== null)
      .map(({ path, text }) => ({
        path: nameOf(path),
        name: nameOf(path),
        text: text.replaceAll('\uFEFF', ''),
      })),
    sites,
    blocks,
  };
}
