/** What the test runner reveals about the running test. Without an integration such as `lab/jest`, nothing. */

export interface TestTime {
  readonly limitMs: number;
  readonly leftMs: number;
}

export interface RunningTest {
  /** Used as the name of the run's folder. */
  readonly name?: string | undefined;
  readonly time?: TestTime | undefined;
}

let askRunner = (): RunningTest => ({});

export function setTestRunner(ask: () => RunningTest): void {
  askRunner = ask;
}

export function runningTest(): RunningTest {
  return askRunner();
}
