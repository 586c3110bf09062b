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

let describeTest = (): RunningTest => ({});

export function setTestRunner(describe: () => RunningTest): void {
  describeTest = describe;
}

export function runningTest(): RunningTest {
  return describeTest();
}
