/** Finds the student's import that keeps a Raft from compiling to WebAssembly. */
import { basename } from 'node:path';
import { importPath, type CourseFolder } from './course-folder.ts';
import { importsOf } from './go-source.ts';
import { runGo, type GoOptions } from './go-tool.ts';

/**
 * Returns a clause such as "util.go:5 imports example.com/log", or undefined if the errors are in no such package.
 * @param errors the output of the failed build
 */
export async function unportableImport(
  course: CourseFolder,
  errors: string,
  go: GoOptions,
): Promise<string | undefined> {
  const broken = [...errors.matchAll(/^# (\S+)$|^\timports (\S+): /gm)].map((match) => match[1] ?? match[2]);
  const format = '{{.ImportPath}} {{join .Deps " "}}';
  const { stdout } = await runGo(
    ['list', '-e', '-deps', '-f', format, importPath(course, course.folder)],
    go,
  );
  const affected = stdout
    .split('\n')
    .map((line) => line.split(' '))
    .filter((packages) => packages.some((name) => broken.includes(name)))
    .map(([name]) => name);
  for (const { path, text } of course.files) {
    const found = importsOf(text).find((each) => affected.includes(each.path));
    if (found !== undefined)
      return `${basename(path)}:${text.slice(0, found.at).split('\n').length} imports ${found.path}`;
  }
  return undefined;
}
