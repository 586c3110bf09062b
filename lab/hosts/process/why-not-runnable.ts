/**
 * Explains why a command did not start. The kernel reports only ENOENT or EACCES, and each has several
 * causes.
 */
import { access, constants, open, stat } from 'node:fs/promises';
import { basename, delimiter, resolve } from 'node:path';
import { shellWord } from '../../support/shell-word.ts';

/** Enough for a shebang line, and for the name of a binary's loader. */
const headBytes = 4_096;
const shells = /^(?:a|ba|da|k|z)?sh$/;
/** CPU architectures by the value of the `e_machine` field in an ELF header. */
const architectures: Readonly<Record<number, NodeJS.Architecture>> = {
  3: 'ia32',
  21: 'ppc64',
  22: 's390x',
  40: 'arm',
  62: 'x64',
  183: 'arm64',
  243: 'riscv64',
};

/**
 * Checks that `directory` is usable as a working directory. Returns undefined if it is, and otherwise a
 * message with the cause and the fix.
 */
export async function whyNotEnterable(directory: string): Promise<string | undefined> {
  const found = await stat(directory).catch((error: unknown) => (error as NodeJS.ErrnoException).code);
  if (found === 'ENOENT' || found === 'ENOTDIR')
    return `the working directory ${directory} does not exist; run the command from a directory that does`;
  if (typeof found === 'object' && !found.isDirectory())
    return `the working directory ${directory} is a file; specify the directory that contains it`;
  return (await isExecutable(directory))
    ? undefined
    : `this user may not enter the working directory ${directory}; check its permissions`;
}

/**
 * Looks in the command's files for the reason why it did not start. Returns a message with the cause and the
 * fix, or undefined if the files look fine.
 *
 * Call this only after the command has failed, because a command that looks broken may still run. For
 * example, a binary for another CPU can run under an emulator.
 * @param path the command's `PATH`
 */
export async function whyNotRunnable(
  [program, ...args]: readonly [string, ...string[]],
  directory: string,
  path = '/usr/bin:/bin',
): Promise<string | undefined> {
  const noDirectory = await whyNotEnterable(directory);
  if (noDirectory !== undefined) return noDirectory;
  const file = await locate(program, directory, path);
  if (file === undefined) {
    const isHere = !program.includes('/') && (await isFile(resolve(directory, program)));
    if (isHere) return `it is not in PATH; write ./${program} for the file in the working directory`;
    return `there is no such ${program.includes('/') ? 'file' : 'program in PATH'}; check the command and its path`;
  }
  if (!(await isFile(file))) return 'it is a directory, not a program; specify the program inside it';
  const name = shellWord(program.includes('/') ? program : file);
  if (!(await isExecutable(file)))
    return ((await stat(file)).mode & 0o111) === 0
      ? `it has no execute permission; run chmod +x ${name}`
      : 'this user has no permission to execute it, or its file system is mounted noexec; check its mode, or move it';
  const script = args.find((argument) => !argument.startsWith('-'));
  if (shells.test(basename(program)) && script !== undefined)
    return whyNotText(await headOf(resolve(directory, script)), shellWord(script));
  const head = await headOf(file);
  if (head.includes('\0')) return whyNotBinary(head);
  const [interpreter, argument] = shebangOf(head);
  const defect = whyNotText(head.slice(0, lineEndingsMatterUntil(head)), name);
  if (defect !== undefined || interpreter === '') return defect;
  const needed =
    basename(interpreter) === 'env' && /^\w[^=]*$/.test(argument) ? [interpreter, argument] : [interpreter];
  for (const dependency of needed)
    if ((await locate(dependency, directory, path)) === undefined)
      return `its first line names the interpreter ${dependency}, which is not installed; install it, or correct that line`;
  return undefined;
}

/**
 * Returns how many leading characters of a script must have LF line endings. For a shell script, that is the
 * whole script. Other interpreters accept CR LF, so for them it is only the shebang line.
 */
export function lineEndingsMatterUntil(script: string): number {
  const words = shebangOf(script.replaceAll('\r', ''));
  const isShell = words[0] === '' || words.some((word) => shells.test(basename(word)));
  return isShell ? script.length : script.indexOf('\n') + 1;
}

/** Returns the interpreter and its first argument. Both are empty if there is no shebang line. */
function shebangOf(script: string): [interpreter: string, argument: string] {
  const [, interpreter = '', argument = ''] =
    /^(?:\xEF\xBB\xBF)?#![ \t]*([^ \t\n]+)[ \t]*([^ \t\n]*)/.exec(script) ?? [];
  return [interpreter, argument];
}

function whyNotText(head: string, name: string): string | undefined {
  if (head.includes('\0')) return undefined;
  const hasBom = head.startsWith('\xEF\xBB\xBF');
  const defects = [
    ...(head.includes('\r\n') ? [['Windows line endings (CR LF)', String.raw`s/\r$//`]] : []),
    ...(hasBom ? [['a byte order mark (BOM) before its first line', String.raw`s/^\xEF\xBB\xBF//`]] : []),
  ];
  if (defects.length === 0) return undefined;
  const edits = defects.map(([, edit]) => edit).join('; ');
  // The sed of macOS knows neither this form of -i nor these escapes.
  const editor = process.platform === 'darwin' ? 'perl -pi -e' : 'sed -i';
  return `${name} has ${defects.map(([defect]) => defect).join(' and ')}; run ${editor} '${edits}' ${name}`;
}

async function whyNotBinary(head: string): Promise<string | undefined> {
  const isMac = process.platform === 'darwin';
  const rebuild = `build it for ${isMac ? 'macOS' : 'Linux'} on ${process.arch}`;
  if (/^(?:\xFF\xFE|\xFE\xFF)/.test(head)) return 'it is text in UTF-16; save it as UTF-8';
  if (head.startsWith('MZ')) return `it is a program for Windows; ${rebuild}`;
  if (/^(?:[\xCE\xCF]\xFA\xED\xFE|\xCA\xFE\xBA\xBE)/.test(head))
    return isMac ? undefined : `it is a program for macOS; ${rebuild}`;
  if (head.startsWith('PK')) return 'it is an archive, not a program; start a jar with java -jar';
  if (!head.startsWith('\x7FELF') || head.length < 20) return undefined;
  if (isMac) return `it is a program for Linux; ${rebuild}, or run it in a container (--image)`;
  const bytes = Buffer.from(head, 'latin1');
  const architecture = architectures[bytes[5] === 2 ? bytes.readUInt16BE(18) : bytes.readUInt16LE(18)];
  if (architecture !== process.arch && `${architecture} on ${process.arch}` !== 'ia32 on x64')
    return `it is built for another CPU architecture (${architecture ?? 'unknown'}); ${rebuild}`;
  const loader = /(?:\/[\w.+-]+)+\/ld[\w.-]*\.so[\d.]*/.exec(head)?.[0];
  if (loader === undefined || (await isFile(loader))) return undefined;
  return `it needs the loader ${loader}, which is not installed; build it on this system, or link it statically`;
}

/** Finds a program as `execvp` does. If no match is executable, returns the first match. */
async function locate(program: string, directory: string, path: string): Promise<string | undefined> {
  if (program.includes('/')) {
    const file = resolve(directory, program);
    return (await stat(file).catch(() => undefined)) && file;
  }
  let first: string | undefined;
  for (const file of path.split(delimiter).map((folder) => resolve(directory, folder, program))) {
    if (!(await isFile(file))) continue;
    if (await isExecutable(file)) return file;
    first ??= file;
  }
  return first;
}

/** Returns the first bytes of a file as latin1, or an empty string if it is not a readable file. */
export async function headOf(file: string): Promise<string> {
  await using handle = (await isFile(file)) ? await open(file).catch(() => undefined) : undefined;
  if (handle === undefined) return '';
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(headBytes));
  return buffer.toString('latin1', 0, bytesRead);
}

async function isFile(path: string): Promise<boolean> {
  return (await stat(path).catch(() => undefined))?.isFile() === true;
}

function isExecutable(path: string): Promise<boolean> {
  return access(path, constants.X_OK).then(
    () => true,
    () => false,
  );
}
