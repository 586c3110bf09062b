/**
 * Parses the goroutine or Java thread dump that a node prints when the lab sends it SIGQUIT. The dump helps
 * to explain a stall, but never affects a verdict.
 */

/**
 * Logs are searched for this prefix only, because the rest of the line differs between releases of the lab.
 */
const stacksMarkPrefix = '[raft-lab] sends SIGQUIT';
/** The line that the lab writes to a node's log before the stack dump. */
export const stacksMark = `${stacksMarkPrefix} because the node stalled although no fault was blocking it`;

const waitsMax = 4;
/** Lines are truncated to this length to limit regex backtracking. No real stack trace line is this long. */
const lineLengthMax = 1_000;

interface Language {
  readonly name: string;
  readonly state: RegExp;
  readonly isWaiting: RegExp;
  /** Captures the file and the line number of a stack frame. */
  readonly frame: RegExp;
}

const languages: readonly Language[] = [
  {
    name: 'goroutine',
    state: /^goroutine \d+ [^[\n]*\[([^\]\n]+)\]:$/m,
    isWaiting: /^(?:chan |select|semacquire|sync\.)/,
    frame: /^\t(\S+\.go):(\d+)/gm,
  },
  {
    name: 'thread',
    state: /^ +java\.lang\.Thread\.State: (.+)$/m,
    isWaiting: /^(?:BLOCKED|WAITING)/,
    // JDK frames do not match, because they have a module name before the file.
    frame: /^\tat [^(\n]+\((\w+\.\w+):(\d+)\)$/gm,
  },
];

/**
 * A pattern that extracts the folder of Go's standard library from a stack dump. It does not match if the
 * program was built with -trimpath.
 */
const goFolder = /^\t(\S+\/)runtime\/proc\.go:/m;
const goPackages =
  /^(?:bufio|context|database|encoding|internal|io|log|net|os|reflect|runtime|sync|syscall|time)\//;
/**
 * Matches the paths of third-party libraries, and of the files that the lab adds to an MIT 6.5840 solution.
 */
const notUserCode = /@v\d|\/vendor\/|\/(?:raft-lab-node|labrpc|labgob|tester\d*)\/|raft-lab-persister\.go$/;
/**
 * The stack frame of a goroutine that is waiting for an RPC response in MIT 6.5840 code. The lab's labrpc
 * package waits on a socket, not on a channel. So the goroutine's state in the dump does not identify such a
 * wait.
 */
const labrpcCallFrame = 'labrpc.(*ClientEnd).Call(';

interface Wait {
  readonly name: string;
  readonly state: string;
  readonly location: string;
}

/** Returns the lines of user code that are blocked on a lock, a channel or an RPC, longest wait first. */
export function waitsIn(log: string): readonly string[] {
  const at = log.lastIndexOf(stacksMarkPrefix);
  if (at < 0) return [];
  const stacks = log
    .slice(at)
    // Split at every character that multiline regular expressions treat as a line break.
    .split(/\r?\n|[\r\u2028\u2029]/)
    .map((line) => line.slice(0, lineLengthMax).replace(/^ *\d+\.\d{3} s {2}/, ''))
    .join('\n');
  const folder = goFolder.exec(stacks)?.[1];
  const isUserCode = (file: string): boolean =>
    !notUserCode.test(file) && !(folder === undefined ? goPackages.test(file) : file.startsWith(folder));
  const waits = Map.groupBy(
    stacks.split('\n\n').flatMap((stack) => waitOf(stack, isUserCode)),
    ({ state, location }) => `[${state}] ${location}`,
  );
  return [...waits]
    .toSorted(([, [one]], [, [other]]) => minutesOf(other) - minutesOf(one) || rankOf(one) - rankOf(other))
    .slice(0, waitsMax)
    .map(([where, { length, 0: one }]) => `${length} ${one?.name}${length === 1 ? '' : 's'} ${where}`);
}

function waitOf(stack: string, isUserCode: (file: string) => boolean): Wait[] {
  for (const { name, state: stateLine, isWaiting, frame } of languages) {
    const state = stateLine.exec(stack)?.[1];
    if (state === undefined) continue;
    if (!isWaiting.test(state) && !stack.includes(labrpcCallFrame)) return [];
    const [calls = ''] = stack.split('\ncreated by ', 1);
    const own = [...calls.matchAll(frame)].find(([, file = '']) => isUserCode(file));
    return own === undefined ? [] : [{ name, state, location: `${shortened(own[1])}:${own[2]}` }];
  }
  return [];
}

/** Returns the file name with its parent folder. */
function shortened(file = ''): string {
  return file.split('/').slice(-2).join('/');
}

/**
 * Returns the minutes that a goroutine has waited, or 0. Go only prints this time once it reaches one minute.
 */
function minutesOf(wait: Wait | undefined): number {
  return Number(/\b(\d+) minutes/.exec(wait?.state ?? '')?.[1] ?? 0);
}

/**
 * Returns a sort key that puts a thread last if it is waiting for a lock. In a deadlock, a thread that is
 * waiting for something else is more informative, because it may be holding that lock.
 */
function rankOf(wait: Wait | undefined): number {
  return /Mutex|semacquire|BLOCKED/.test(wait?.state ?? '') ? 1 : 0;
}
