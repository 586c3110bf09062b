/** How each language prints an exception, a panic or a failed assertion. `find-exception.ts` uses these formats. */

export interface Frame {
  readonly file: string;
  readonly line: number;
  readonly function?: string | undefined;
  /** The line of source code, if the language prints it. */
  readonly source?: string | undefined;
}

export interface StackTrace {
  readonly message: string;
  /** The innermost frame comes first. */
  readonly frames: readonly Frame[];
  /** How many lines the trace takes, from the line that `anchor` matched. */
  readonly length: number;
}

export interface TraceFormat {
  /** Matches the first line by which the trace can be recognized. */
  readonly anchor: RegExp;
  /**
   * @param lines the output, from the line that `anchor` matched
   * @param before the output before that line
   */
  readonly parse: (lines: readonly string[], before: readonly string[]) => StackTrace | undefined;
  /** Whether a frame belongs to the language's runtime or standard library, or to the lab. */
  readonly isRuntime?: (frame: Frame) => boolean;
  /** Whether a frame belongs to a package that the node uses, such as its Raft library. */
  readonly isDependency?: (frame: Frame) => boolean;
}

/** Returns the frame in a line, if any. The pattern names its groups after the fields of `Frame`. */
function frameIn(text: string | undefined, pattern: RegExp): Frame[] {
  const groups = pattern.exec(text ?? '')?.groups;
  if (groups?.file === undefined) return [];
  return [
    { file: groups.file.replace(/^file:\/\//, ''), line: Number(groups.line), function: groups.function },
  ];
}

/** Returns the first line, and those after it for as long as they match. */
function block(lines: readonly string[], continues: RegExp): readonly string[] {
  const end = lines.findIndex((line, at) => at > 0 && !continues.test(line));
  return end < 0 ? lines : lines.slice(0, end);
}

/** Returns the message of a trace whose frames follow it. A message may take several lines. */
function messageAbove(before: readonly string[]): string {
  const printed = before.filter((line) => line.trim() !== '');
  const at = printed.findLastIndex((line) => /(?:Error|Exception)(?: \[\w+\])?:/.test(line));
  const isClose = at >= 0 && !printed.slice(at).some((line) => /^\s+at /.test(line));
  const last = printed.at(-1) ?? '';
  return (/Error|Exception/.test(last) || !isClose ? last : (printed[at] ?? '')).trim();
}

const pythonFrame = /^ +File "(?<file>.+)", line (?<line>\d+)(?:, in (?<function>.+))?$/;

const python: TraceFormat = {
  // A syntax error in the main file has no "Traceback" line.
  anchor: /Traceback \(most recent call last\):$|^ +File ".+", line \d+$/,
  parse(printed) {
    const lines = printed.map((line) => line.replace(/^ +\| /, ''));
    // Other threads may print in between, so the message is recognized by its form.
    const end = lines.findIndex(
      (line, at) =>
        /^[\w.]*(?:Error|Exception)(?::|$)/.test(line) ||
        (/^[A-Za-z_][\w.<>]*(?:: |$)/.test(line) && lines[at - 1]?.startsWith('  ') === true),
    );
    const message = lines[end];
    if (message === undefined) return undefined;
    const frames = lines.slice(0, end).flatMap((line, at) => {
      const source = /^ {4}\s*(\S.*)/.exec(lines[at + 1] ?? '')?.[1];
      return frameIn(line, pythonFrame).map((frame) => ({ ...frame, source }));
    });
    return { message, frames: frames.toReversed(), length: end + 1 };
  },
  isRuntime: ({ file }) =>
    /^<frozen |\/lib(?:64)?\/(?:python|pypy)[\d.]*\/(?!(?:site|dist)-packages\/)/.test(file),
  isDependency: ({ file }) => /\/(?:site|dist)-packages\//.test(file),
};

const nodeFrame = /^\s+at (?:async )?(?:(?<function>[^(]+) \()?(?<file>[^()]+):(?<line>\d+):\d+\)?(?: \{)?$/;

const node: TraceFormat = {
  anchor: /^\s+at .*:\d+:\d+\)?(?: \{)?$/,
  parse(lines, before) {
    const stack = block(lines, /^\s+at /);
    // Above an uncaught error, Node.js prints its position and its line of source code, with a "^" below.
    // The stack of a syntax error has no other frame in the user's code.
    const at = before.findLastIndex((line) => /^(?:file:\/\/)?\/.*:\d+$/.test(line));
    const caret = before.findIndex((line, index) => index > at && /^\s*\^+\s*$/.test(line));
    const isAbove = at >= 0 && caret > 0 && !before.slice(at).some((line) => /^\s+at /.test(line));
    const [thrown] = isAbove ? frameIn(before[at], /^(?<file>.+):(?<line>\d+)$/) : [];
    const frames = stack.flatMap((line) => frameIn(line, nodeFrame));
    const same = frames.find(({ file, line }) => file === thrown?.file && line === thrown.line);
    return {
      message: messageAbove(before.slice(isAbove ? caret + 1 : 0)),
      frames: [...(thrown ? [{ ...thrown, ...same, source: before[caret - 1]?.trim() }] : []), ...frames],
      length: stack.length,
    };
  },
  isRuntime: ({ file }) => file.startsWith('node:'),
  isDependency: ({ file }) => file.includes('/node_modules/'),
};

const javaFrame = /^\s+at (?:\S*\/)?(?<function>[^\s(]+)\((?<file>[^():]+):(?<line>\d+)\)/;

const java: TraceFormat = {
  anchor: /^\s+at \S+\((?:\w+\.(?:java|kt|scala)(?::\d+)?|Native Method|Unknown Source)\)/,
  parse(lines, before) {
    const stack = block(lines, /^\s+(?:at |\.\.\. \d+ more|Suppressed: )|^Caused by: /);
    const cause = stack.findLastIndex((line) => line.startsWith('Caused by: '));
    const message = stack[cause] ?? messageAbove(before);
    // A thread dump has the same frames, but no exception above them.
    if (!/^(?!at ).*(?:Exception|Error|Throwable)/.test(message)) return undefined;
    const ordered = [...stack.slice(cause + 1), ...stack.slice(0, cause + 1)];
    return {
      message: message.replace(/^(?:Caused by:|Exception in thread ".*?") /, ''),
      frames: ordered.flatMap((line) => frameIn(line, javaFrame)),
      length: stack.length,
    };
  },
  isRuntime: (frame) => /^(?:javax?|jdk|sun|com\.sun|kotlinx?|scala|io\.netty)\./.test(frame.function ?? ''),
};

/** The first element of the import path of the standard packages that a node is likely to panic in. */
const goPackages =
  /^(?:bufio|bytes|container|context|crypto|encoding|fmt|internal|io|log|maps|math|net|os|reflect|runtime|slices|sort|strconv|strings|sync|syscall|time)[./]/;

const go: TraceFormat = {
  // net/http recovers from a panic in a handler, and logs it.
  anchor: /^(?:panic|fatal error): |http: panic serving |^WARNING: DATA RACE$|^goroutine \d+ \[running\]:$/,
  parse(printed, before) {
    // cockroachdb/errors puts a bar before the lines of the stack that it attaches.
    const lines = printed.map((line) => line.replace(/^\s+\| /, ''));
    const [first = ''] = lines;
    const isPosition = (line = ''): boolean => /^\s+\S.*\.(?:go|s):\d+(?: |$)/.test(line);
    const start = lines.findIndex(isPosition);
    const end = lines.findIndex((line, at) => at > start && !isPosition(line) && !isPosition(lines[at + 1]));
    const stack = start < 0 ? [first] : lines.slice(0, end < 0 ? undefined : end);
    // The frames above the call of `panic` are those of the deferred function that recovered.
    const raised = stack.findLastIndex((line) => line.startsWith('panic('));
    const isRecovered = first.startsWith('goroutine ');
    if (isRecovered && raised < 0) return undefined;
    const frames = stack.flatMap((line, at) => {
      const name = stack[at - 1]?.trim().replace(/\([^()]*\)$/, '');
      const found = at > raised + 1 ? frameIn(line, /^\s+(?<file>\S.*\.go):(?<line>\d+)/) : [];
      return found.map((frame) => ({ ...frame, function: name }));
    });
    const message = isRecovered
      ? messageAbove(before)
      : first.replace(/.*http: panic serving \S+ /, 'panic: ');
    return { message, frames, length: stack.length };
  },
  isRuntime: (frame) =>
    goPackages.test(frame.function ?? '') ||
    /\/(?:labrpc|labgob)\/|raft-?lab[^/]*\/sync\/|\/toolchain@v\d/.test(frame.file),
  isDependency: ({ file }) => /@v\d|\/vendor\//.test(file),
};

const rust: TraceFormat = {
  anchor: /^thread '.*panicked at |^thread '.*has overflowed its stack/,
  parse(lines) {
    const [first = '', second = ''] = lines;
    // Before Rust 1.73, the message came before the position.
    const message = /panicked at '(.*)', /.exec(first)?.[1] ?? (first.endsWith(':') ? second : undefined);
    const stack = block(lines.slice(1), /^stack backtrace:|^\s/);
    return {
      message: message === undefined ? first : `panicked: ${message}`,
      frames: [
        ...frameIn(first, /(?:at|',) (?<file>[^'\s][^']*):(?<line>\d+):\d+:?$/),
        ...stack.flatMap((line) => frameIn(line, /^\s+at (?<file>.+):(?<line>\d+):\d+$/)),
      ],
      length: 1 + stack.length,
    };
  },
  isRuntime: ({ file }) => /^\/rustc\/|^library\/|\/rustlib\//.test(file),
  isDependency: ({ file }) => file.includes('/.cargo/'),
};

const sanitizerFrame = /^\s+#\d+ (?:0x\w+ in )?(?<function>.+) (?<file>[^\s:]+):(?<line>\d+)/;

const sanitizer: TraceFormat = {
  anchor: /(?:ERROR|WARNING): \w+Sanitizer: /,
  parse(lines) {
    const start = lines.findIndex((line) => /^\s+#0 /.test(line));
    const stack = start < 0 ? [] : block(lines.slice(start), /^\s+#\d/);
    return {
      message: (lines[0] ?? '')
        .replace(/.*?(?:ERROR|WARNING): /, '')
        .replace(/ (?:on (?:unknown )?address|\(pid=).*/, ''),
      frames: stack.flatMap((line) => frameIn(line, sanitizerFrame)),
      length: 1,
    };
  },
  isRuntime: ({ file }) =>
    /^\/usr\/(?:lib|include\/(?:.*\/)?(?:c\+\+|bits)\/)|libsanitizer|compiler-rt|^\.\.\/(?:sysdeps|csu)\//.test(
      file,
    ),
  isDependency: ({ file }) => file.startsWith('/usr/include'),
};

/** Errors whose position is on the same line as their message. */
const oneLineErrors: readonly RegExp[] = [
  // assert() in glibc, macOS and musl
  /^[^\s:]+: (?<file>[^:]+):(?<line>\d+): (?<function>.+): (?<message>Assertion .* failed)\.$/,
  /^(?<message>Assertion failed: .*), function (?<function>.+), file (?<file>.+), line (?<line>\d+)\.$/,
  /^(?<message>Assertion failed: .*) \((?<file>[^:]+): (?<function>.+): (?<line>\d+)\)$/,
  // UndefinedBehaviorSanitizer, and the compilers behind `java Node.java` and `go run`
  /^(?<file>\S+\.(?:c|cc|cpp|cxx|h|hpp|java)):(?<line>\d+)(?::\d+)?: (?<message>(?:runtime )?error: .+)/,
  /^(?<file>\S+\.go):(?<line>\d+):\d+: (?<message>.+)/,
];

const oneLineFormats = oneLineErrors.map((anchor): TraceFormat => ({
  anchor,
  parse: ([line = '']) => ({
    message: anchor.exec(line)?.groups?.message ?? line,
    frames: frameIn(line, anchor),
    length: 1,
  }),
}));

/** An uncaught exception of C++ has no position. */
const cpp: TraceFormat = {
  anchor: /^terminate called |^libc\+\+abi: terminating /,
  parse: ([first = '', second = '']) => ({
    message: first + (/^\s+what\(\)(:) (.*)/.exec(second)?.slice(1).join('') ?? ''),
    frames: [],
    length: 1,
  }),
};

export const traceFormats: readonly TraceFormat[] = [
  python,
  node,
  java,
  go,
  rust,
  sanitizer,
  cpp,
  ...oneLineFormats,
];
