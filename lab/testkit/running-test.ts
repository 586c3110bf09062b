/** Finds out what the test runner reveals about the running test, without importing any runner. */
import { runInNewContext } from 'node:vm';

export interface TestTime {
  readonly limitMs: number;
  readonly leftMs: number;
}

export interface RunningTest {
  /** The runner's object for the test. */
  readonly id?: object;
  /** Used as the name of the run's folder. */
  readonly name?: string | undefined;
  readonly time?: TestTime | undefined;
  /** Makes the runner await `listener` after the test, if the test has failed. */
  readonly onFailure?: ((listener: () => Promise<void>) => void) | undefined;
}

/** Outside a test, and in an unknown runner, the result is empty. */
export function runningTest(): RunningTest {
  return jestTest() ?? vitestTest() ?? nodeTest() ?? {};
}

let watchesJestTimeouts = false;

/** Makes `runningTest` report the time that a Jest test has left. */
export function watchJestTimeouts(): void {
  watchesJestTimeouts = true;
}

interface JestBlock {
  readonly name: string;
  readonly parent?: JestBlock;
}

interface JestTest extends JestBlock {
  readonly startedAt?: number | null;
  readonly timeout?: number;
  readonly errors: readonly unknown[];
}

interface JestState {
  readonly currentlyRunningTest?: JestTest | null;
  readonly testTimeout: number;
}

type JestHandler = (event: { readonly name: string; readonly test?: JestTest }) => Promise<void> | undefined;

/** The `Date` of a new context is real, even if the test has mocked its own. */
let realDate: DateConstructor | undefined;

/** Jest's default runner keeps its state under an unexported symbol, and since Jest 30 also its event handlers. */
function jestTest(): RunningTest | undefined {
  const symbol = Object.getOwnPropertySymbols(globalThis).find(
    ({ description }) => description === 'JEST_STATE_SYMBOL',
  );
  const state = symbol && (Reflect.get(globalThis, symbol) as JestState | undefined);
  const test = state?.currentlyRunningTest;
  if (!state || !test) return undefined;
  const handlers = Reflect.get(globalThis, Symbol.for('EVENT_HANDLERS')) as JestHandler[] | undefined;
  const pathOf = ({ name, parent }: JestBlock): string[] => (parent ? [...pathOf(parent), name] : []);
  const { startedAt, timeout: limitMs = state.testTimeout } = test;
  realDate ??= runInNewContext('Date') as DateConstructor;
  return {
    id: test,
    name: pathOf(test).join(' '),
    ...(watchesJestTimeouts &&
      typeof startedAt === 'number' && { time: { limitMs, leftMs: limitMs - (realDate.now() - startedAt) } }),
    onFailure:
      handlers &&
      ((listener) =>
        handlers.push((event) =>
          event.name === 'test_done' && event.test === test && test.errors.length > 0
            ? listener()
            : undefined,
        )),
  };
}

interface VitestTask {
  readonly type: string;
  readonly name: string;
  readonly fullTestName?: string;
  readonly context?: { readonly onTestFailed?: (listener: () => Promise<void>) => void };
}

function vitestTest(): RunningTest | undefined {
  const worker = Reflect.get(globalThis, '__vitest_worker__') as
    | { readonly current?: VitestTask }
    | undefined;
  const test = worker?.current;
  if (test?.type !== 'test') return undefined;
  return { id: test, name: test.fullTestName ?? test.name, onFailure: test.context?.onTestFailed };
}

function nodeTest(): RunningTest | undefined {
  // Node has had `getTestContext` since 26.1.
  const { getTestContext } = process.getBuiltinModule('node:test') as Partial<typeof import('node:test')>;
  const test = getTestContext?.();
  if (test === undefined || !('after' in test) || test.name === '<root>') return undefined;
  return {
    id: test,
    name: test.fullName,
    onFailure: (listener) => test.after(() => (test.passed ? undefined : listener())),
  };
}
