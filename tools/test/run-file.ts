/**
 * Jest's `testRunner`. In Jest's sandbox, each test file loads and compiles the lab again, which takes longer than
 * most tests. So test files use Node's own loader, and a worker loads each module once.
 */
import { readFileSync } from 'node:fs';
import { createRequire, registerHooks } from 'node:module';
import { getPriority, setPriority } from 'node:os';
import type { ProcessEventMap } from 'node:process';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { jestExpect } from '@jest/expect';
import { createEmptyTestResult, type AssertionResult, type TestResult } from '@jest/test-result';
import * as circus from 'jest-circus';
import { formatResultsErrors } from 'jest-message-util';
import type { Config } from 'jest-runner';
import { resetSecrets } from '../../lab/support/secrets.ts';
import { withCpuTime } from './cpu-time.ts';
import { hasTag, poolOf } from './tiers.ts';

type Arguments = [
  Config.GlobalConfig,
  Config.ProjectConfig,
  environment: unknown,
  runtime: unknown,
  file: string,
];
type CircusResult = Awaited<ReturnType<typeof circus.run>>['testResults'][number];

const root = new URL('../..', import.meta.url).href;
const { default: runInSandbox } = createRequire(import.meta.url)('jest-circus/runner') as {
  readonly default: (...args: Arguments) => Promise<TestResult>;
};

/** Gives a simulation a sixth of the CPU share of another process. The lowest priority is 19. */
const backgroundPriority = Math.min(getPriority() + 8, 19);
/** A worker runs the files of only one pool, but Jest's own process may run all. */
const isWorker = process.send !== undefined;

export default function runFile(...args: Arguments): Promise<TestResult> {
  const [globalConfig, config, , , file] = args;
  if (isWorker && poolOf(file) === 'background') setPriority(backgroundPriority);
  return withCpuTime(() =>
    needsSandbox(file) ? runInSandbox(...args) : runShared(globalConfig, config, file),
  );
}

/** Only the sandbox has the object `jest`, with its mocks and fake timers, and what `raft-lab/jest` expects of Jest. */
function needsSandbox(file: string): boolean {
  const usesJest = /^import (?:[^;']*\bjest\b[^;']*'@jest\/globals'|[^;]*'raft-lab\/jest')/m.test(
    readFileSync(file, 'utf8'),
  );
  return usesJest || hasTag(file, '@isolated');
}

async function runShared(
  globalConfig: Config.GlobalConfig,
  config: Config.ProjectConfig,
  file: string,
): Promise<TestResult> {
  const { testNamePattern: pattern, testTimeout, maxConcurrency } = globalConfig;
  circus.resetState();
  // An earlier file's password could be a word in this one's messages.
  resetSecrets();
  const testNamePattern = pattern === undefined ? null : new RegExp(pattern, 'i');
  const state = Object.assign(circus.getState(), { testNamePattern, testTimeout, maxConcurrency });
  using undo = new DisposableStack();
  undo.adopt(resolveFor(file), (hooks) => hooks.deregister());
  undo.adopt({ ...process.env }, restoreEnvironment);
  // This event includes unhandled rejections. Jest's own listener would end the worker, and retry the file in another.
  const onError = (error: Error): void =>
    void (state.currentlyRunningTest?.errors ?? state.unhandledErrors).push(error);
  undo.adopt(process.listeners('uncaughtException'), setErrorListeners);
  setErrorListeners([onError]);

  await import(pathToFileURL(file).href);
  const { testResults: results, unhandledErrors } = await circus.run();
  const testResults = results.map(assertionResultOf);
  const count = (status: AssertionResult['status']): number =>
    testResults.filter((each) => each.status === status).length;
  const failures = formatResultsErrors(testResults, config, globalConfig, file) ?? '';
  return {
    ...createEmptyTestResult(),
    testFilePath: file,
    testResults,
    numPassingTests: count('passed'),
    numFailingTests: count('failed'),
    numPendingTests: count('pending'),
    failureMessage: [failures, ...unhandledErrors].join('\n'),
    ...(unhandledErrors.length > 0 && { testExecError: { message: '', stack: unhandledErrors.join('\n') } }),
  };
}

function resolveFor(file: string): ReturnType<typeof registerHooks> {
  return registerHooks({
    resolve(specifier, context, next) {
      if (specifier === '@jest/globals')
        return { url: new URL('globals.ts', import.meta.url).href, shortCircuit: true };
      const found = next(specifier, context);
      // Helpers have state, and may register hooks when they are loaded. So each test file gets its own copies.
      const isHelper = /\/test(?:data|ing)\/[^?]*\.ts$/.test(found.url.slice(root.length));
      return isHelper ? { ...found, url: `${found.url}?${encodeURIComponent(file)}` } : found;
    },
  });
}

function setErrorListeners(
  listeners: readonly ((...args: ProcessEventMap['uncaughtException']) => void)[],
): void {
  process.removeAllListeners('uncaughtException');
  for (const listener of listeners) process.on('uncaughtException', listener);
}

function restoreEnvironment(before: NodeJS.ProcessEnv): void {
  for (const name of Object.keys(process.env))
    if (!(name in before)) Reflect.deleteProperty(process.env, name);
  Object.assign(process.env, before);
}

function assertionResultOf({ testPath, status, errors, duration = null }: CircusResult): AssertionResult {
  const names = testPath.slice(1);
  const outcome = errors.length > 0 ? 'failed' : 'passed';
  return {
    ancestorTitles: names.slice(0, -1),
    title: names.at(-1) ?? '',
    fullName: names.join(' '),
    status: status === 'done' ? outcome : 'pending',
    duration,
    failureMessages: errors,
    failureDetails: [],
    numPassingAsserts: 0,
  };
}

circus.addEventHandler(async (event) => {
  // Node reports an unhandled rejection only between tasks, when the next test or file could already be running.
  if (event.name === 'test_fn_success' || event.name === 'run_finish') await nextTurn();
  if (event.name !== 'test_start') return;
  // Golden files and `retryTest` use the name of the running test.
  const names = [event.test.name];
  for (let block = event.test.parent; block.parent !== undefined; block = block.parent)
    names.unshift(block.name);
  jestExpect.setState({ currentTestName: names.join(' ') });
});
