/**
 * Finds the calls with which a guest escapes from virtual time. A run would not show them: a node that reads the real
 * clock just never times out, and would be blamed for electing no leader.
 */
import { codeLines } from './code-lines.ts';
import type { SourceFile } from '../../../formats/source-location.ts';

const advice = {
  sleep: 'A method must return promptly. Store a deadline, and compare it with the time in each tick.',
  thread: 'The plumbing calls one method at a time. Do the work in that method, or in a later tick.',
  clock: "The lab runs your node in virtual time. Get the time from the plumbing's function now.",
  random: "The lab cannot repeat these random numbers. Use the generator that your starter's README names.",
};
type Patterns = Readonly<Record<keyof typeof advice, RegExp>>;

const languages: Readonly<Partial<Record<string, Patterns>>> = {
  py: {
    sleep: /\b(?:\w+\.)?sleep(?=\()/,
    thread:
      /\b(?:\w+\.)?(?:Thread|ThreadPoolExecutor)(?=\()|\bthreading\.Timer\b|\basyncio\.\w+|\basync def\b/,
    clock: /\btime\.(?:time|monotonic|perf_counter)(?:_ns)?\b|\bdatetime\.(?:utc)?now\b|\bfrom time import\b/,
    random: /\b(?:os\.urandom|secrets\.\w+|uuid[14]|SystemRandom)\b|\b(?:Random|random\.seed)\(\)/,
  },
  ts: {
    sleep: /\bAtomics\.wait\b|\bawait\b/,
    thread: /\b(?:setTimeout|setInterval|setImmediate|queueMicrotask|new Worker|new Promise)(?=[(<])/,
    clock: /\b(?:Date\.now|performance\.now|process\.hrtime)\b|\bnew Date\(\)/,
    random: /\bcrypto\.\w+|\b(?:getRandomValues|randomUUID|randomBytes)(?=\()/,
  },
  go: {
    sleep: /\btime\.Sleep\b/,
    thread: /\bgo (?:func|[\w.]+(?=\())|\btime\.(?:After|AfterFunc|Tick|NewTimer|NewTicker)\b/,
    clock: /\btime\.(?:Now|Since|Until)\b/,
    random: /\b\w*rand\.(?:Read|Reader|Text|Prime)\b|\bos\.Getpid\b/,
  },
  java: {
    sleep: /\b\w+\.(?:sleep|wait)(?=\()|\bLockSupport\.park\w*/,
    thread: /\bnew (?:Thread|Timer)\b|\b(?:Executors|CompletableFuture)\.\w+|\.parallelStream\b/,
    clock: /\bSystem\.(?:nanoTime|currentTimeMillis)\b|\b(?:Instant|Local(?:Date)?Time)\.now\b/,
    random:
      /\bjava\.util\.Random\b|\bnew (?:SecureRandom\b|SplittableRandom\(\))|\b(?:UUID\.randomUUID|StrictMath\.random|RandomGenerator\.(?:getDefault|of))\b/,
  },
  rs: {
    sleep: /\b(?:thread::)?sleep(?=\()/,
    thread: /\bthread::(?:spawn|scope)\b/,
    clock: /\b(?:Instant|SystemTime)::now\b/,
    random: /\b(?:OsRng|getrandom|thread_rng|rand::(?:rng|random\w*))\b/,
  },
};

export interface ForbiddenCall {
  readonly file: string;
  readonly line: number;
  /** The call, and what to do instead. */
  readonly problem: string;
}

export function findForbiddenCall({ path, text }: SourceFile): ForbiddenCall | undefined {
  const extension = path.slice(path.lastIndexOf('.') + 1);
  const patterns = languages[extension];
  if (patterns === undefined) return undefined;
  for (const [at, line] of codeLines({ path, text }).entries())
    for (const [kind, pattern] of Object.entries(patterns)) {
      const [call] = pattern.exec(line) ?? [];
      if (call === undefined) continue;
      const problem = `Your node uses ${call}. ${advice[kind as keyof Patterns]}`;
      return { file: path.slice(path.lastIndexOf('/') + 1), line: at + 1, problem };
    }
  return undefined;
}
