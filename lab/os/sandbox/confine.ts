/**
 * Wraps a command in bubblewrap, which gives it namespaces of its own. Its first process there is bubblewrap's, and stays
 * in the command's process group. The kernel kills all the others when that one is killed.
 */
import { homedir, tmpdir } from 'node:os';
import { labRoot } from '../../support/lab-root.ts';
import { mountArguments, type Mount } from './mounts.ts';
import type { Sandbox } from './sandbox.ts';
import { toolchainPaths } from './toolchains.ts';

type Argv = readonly [string, ...string[]];

/** The limit on processes and threads together. Five Java virtual machines use about 500. */
const processesMax = 2_048;
/** Room for a compiler's temporary files. */
const temporaryBytes = 2 ** 30;
const sharedMemoryBytes = 64 * 2 ** 20;

/** The flag is `-u` or `-p`, depending on the shell. The kernel counts by user and user namespace. */
const bounded = `ulimit -u ${processesMax} 2>/dev/null || ulimit -p ${processesMax} 2>/dev/null; exec "$@"`;
/** Without memory, the kernel would kill the largest process, which is often the lab. */
export const killedFirst = '{ echo 1000 > /proc/self/oom_score_adj; } 2>/dev/null';

/**
 * Returns the command that runs `argv` in the sandbox. Start it as the sandbox's user, in a session of its own.
 * @param workingFolder a folder that the sandbox shows
 */
export function confine(sandbox: Sandbox, argv: Argv, workingFolder = sandbox.directory): Argv {
  const limited = ['/bin/sh', '-c', `${killedFirst}; ${bounded}`, 'sh', ...argv] as const;
  // The limit would count all processes of the grader's account.
  if (!sandbox.isConfined) return sandbox.user === undefined ? argv : limited;
  const { uid, gid } = sandbox.user ?? { uid: process.getuid?.(), gid: process.getgid?.() };
  return [
    // A signal that asks the command for its stacks also ends bubblewrap's outer process, which would dump its core.
    ...(['/bin/sh', '-c', 'ulimit -c 0; exec bwrap "$@"', 'sh'] as const),
    ...['--unshare-user', '--unshare-pid', '--unshare-ipc', '--unshare-uts', '--hostname', 'localhost'],
    ...(sandbox.keepsNetwork === true ? [] : ['--unshare-net']),
    // In a node's network, the caller is root, and could change the rules of the links.
    ...['--uid', `${uid}`, '--gid', `${gid}`, '--cap-drop', 'ALL', '--disable-userns'],
    ...['--proc', '/proc', '--dev', '/dev', '--size', `${sharedMemoryBytes}`, '--tmpfs', '/dev/shm'],
    ...['--size', `${temporaryBytes}`, '--tmpfs', '/tmp'],
    ...mountArguments(mountsOf(sandbox), sandbox.user !== undefined),
    ...['--remount-ro', '/dev', '--remount-ro', '/', '--chdir', workingFolder, '--'],
    ...limited,
  ];
}

function mountsOf({
  directory,
  hasPrivateCopy,
  privatePaths,
  readable = [],
  writable = [],
}: Sandbox): Mount[] {
  const as = (access: Mount['access'], paths: readonly string[]): Mount[] =>
    paths.map((path) => ({ path, access }));
  return [
    ...as('readable', [...toolchainPaths(), ...readable]),
    // The lab's own folder has the solutions of the tutorial.
    ...as('hidden', [...privatePaths, homedir(), tmpdir(), labRoot]),
    ...as('writable', writable),
    ...as(hasPrivateCopy === true ? 'private' : 'writable', [directory]),
  ];
}
