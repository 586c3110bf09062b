/** Computes the overlay that builds a student's key-value service, which runs only in the simulator. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type CourseFolder, type Service, importPath } from './course-folder.ts';
import {
  type Overlay,
  addDataFiles,
  bridgeFile,
  dataFilesOf,
  keepAdditions,
  makeBuildable,
  overlayFor,
  programFolder,
  replacePackage,
  replaceTester,
  resolveBridgeImports,
  ownFilesOf,
  textsOf,
} from './overlay.ts';
import { packageOf, testerCode } from './go-source.ts';
import { registrationsIn } from './gob-types.ts';
import type { SourceFile } from '../../formats/source-location.ts';

export async function serviceOverlayFor(
  course: CourseFolder,
  service: Service,
): ReturnType<typeof overlayFor> {
  const { source } = course;
  // The Raft may be the lab's, which is not on the disk.
  const overlay: Overlay = new Map(course.files.map(({ path, text }) => [path, text]));
  await replaceTester(overlay, course, {});
  registerTypesAtStart(overlay, ownFilesOf(course));
  const [program, rpc, kvtest] = [programFolder(course), join(source, 'kvsrv1/rpc'), join(source, 'kvtest1')];
  if (service.api === 'versioned') {
    if (!existsSync(rpc)) await replacePackage(overlay, rpc, '_service/rpc');
    await replacePackage(overlay, kvtest, '_service/kvtest1');
    await keepAdditions(overlay, kvtest, 'kvtest', service.files);
  }
  await replacePackage(overlay, program, '_service/node');
  for (const name of ['simulated.go', 'recording.go'])
    overlay.set(join(program, name), await bridgeFile(`node/${name}`));
  const calls = await bridgeFile(`_service/api/${service.api}.go`);
  overlay.set(
    join(service.folder, 'raft-lab.go'),
    calls.replace(/(?<=^package )service/m, packageOf(service.files[0]?.text ?? '')),
  );
  const code = service.files.filter(({ text }) => !testerCode.test(text));
  await addDataFiles(overlay, course, await dataFilesOf(course, code, service.folder), 'bridge/labrpc');
  resolveBridgeImports(overlay, course, {
    rpc,
    labrpc: join(source, 'labrpc'),
    tester1: join(source, 'tester1'),
    raft: course.folder,
    service: service.folder,
  });
  await makeBuildable(overlay, course);
  return { overlay, program: importPath(course, program) };
}

function registerTypesAtStart(overlay: Overlay, files: readonly SourceFile[]): void {
  const current = files.map(({ path, text }) => ({ path, text: overlay.get(path) ?? text }));
  for (const ofPackage of Map.groupBy(current, ({ path }) => dirname(path)).values()) {
    const registrations = registrationsIn(textsOf(ofPackage));
    for (const [at, { path, text }] of ofPackage.entries()) {
      const calls = registrations[at] ?? [];
      if (calls.length > 0) overlay.set(path, `${text}\nfunc init() { ${calls.join('; ')} }\n`);
    }
  }
}
