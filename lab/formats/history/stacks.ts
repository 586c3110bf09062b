/**
 * The stacks that a node printed when the lab asked for them by SIGQUIT: Go's goroutines, or Java's threads. They
 * explain a standstill, and decide nothing.
 */

/** Stands before them in the node's log. */
export const stacksMark = '[raft-lab] sends SIGQUIT, since the node stood still although nothing held it';

const waitsMax = 4;
/** No line of a stack is longer. Longer ones are cut, which bounds the backtracking of the patterns below. */
const lineLengthMax = 1_000;

interface Language {
  readonly name: string;
  readonly state: RegExp;
  readonly isWaiting: RegExp;
  /** A place in a file, and its line. */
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
    // Java's own frames have a module before the file.
    frame: /^\tat [^(\n]+\((\w+\.\w+):(\d+)\)$/gm,
  },
];

/** The folder of Go's own files. A program that was built with -trimpath does not name it. */
const goFolder = /^\t(\S+\/)runtime\/proc\.go:/m;
const goPackages =
  /^(?:bufio|context|database|encoding|internal|io|log|net|os|reflect|runtime|sync|syscall|time)\//;
/** Files of libraries, and those that the lab adds to a Raft of MIT's course. */
const notOwn = /@v\d|\/vendor\/|\/(?:raft-lab-node|labrpc|labgob|tester\d*)\/|raft-lab-persister\.go$/;
/** Its network is the lab's, which waits for the answer in another way than for a channel. */
const courseCall = 'labrpc.(*ClientEnd).Call(';

interface Wait {
  readonly name: string;
  readonly state: string;
  readonly place: string;
}

/** The lines of the user's own files at which most time is spent waiting for a lock, a channel or another node. */
export function waitsIn(log: string): readonly string[] {
  const at = log.lastIndexOf(stacksMark);
  if (at < 0) return [];
  const stacks = log
    .slice(at)
    // Everything at which `^` begins a line.
    .split(/\r?\n|[\r\u2028\u2029]/)
    .map((line) => line.slice(0, lineLengthMax).replace(/^ *\d+\.\d{3} s {2}/, ''))
    .join('\n');
  const folder = goFolder.exec(stacks)?.[1];
  const isOwn = (file: string): boolean =>
    !notOwn.test(file) && !(folder === undefined ? goPackages.test(file) : file.startsWith(folder));
  const waits = Map.groupBy(
    stacks.split('\n\n').flatMap((stack) => waitOf(stack, isOwn)),
    ({ state, place }) => `[${state}] ${place}`,
  );
  return [...waits]
    .toSorted(([, [one]], [, [other]]) => minutesOf(other) - minutesOf(one) || rankOf(one) - rankOf(other))
    .slice(0, waitsMax)
    .map(([where, { length, 0: one }]) => `${length} ${one?.name}${length === 1 ? '' : 's'} ${where}`);
}

function waitOf(stack: string, isOwn: (file: string) => boolean): Wait[] {
  for (const { name, state: stateLine, isWaiting, frame } of languages) {
    const state = stateLine.exec(stack)?.[1];
    if (state === undefined) continue;
    if (!isWaiting.test(state) && !stack.includes(courseCall)) return [];
    const [calls = ''] = stack.split('\ncreated by ', 1);
    const own = [...calls.matchAll(frame)].find(([, file = '']) => isOwn(file));
    return own === undefined ? [] : [{ name, state, place: `${shortened(own[1])}:${own[2]}` }];
  }
  return [];
}

/** The file with its folder. */
function shortened(file = ''): string {
  return file.split('/').slice(-2).join('/');
}

/** Go tells the time of a wait from the first minute on. */
function minutesOf(wait: Wait | undefined): number {
  return Number(/\b(\d+) minutes/.exec(wait?.state ?? '')?.[1] ?? 0);
}

/** In a deadlock, one that waits for anything but the lock may be the one that holds it. */
function rankOf(wait: Wait | undefined): number {
  return /Mutex|semacquire|BLOCKED/.test(wait?.state ?? '') ? 1 : 0;
}
