/** The limits of one run of one of the course's tests. */

export interface TestLimits {
  /** The CPU time that a test may use while its virtual clock advances by 0.1 s. It ends busy loops. */
  readonly tickCpuSeconds: number;
  readonly cpuSeconds: number;
  /** Only Linux enforces this limit. */
  readonly memoryBytes: number;
  /** On the test's own clock. The course's tester fails a test after two minutes, but only if the test ends. */
  readonly testMinutes: number;
  /** Ends a test that waits for something outside the process, and thus uses no CPU time. */
  readonly realMs: number;
}

export const testLimits: TestLimits = {
  tickCpuSeconds: 10,
  cpuSeconds: 120,
  memoryBytes: 2 * 2 ** 30,
  testMinutes: 5,
  realMs: 15 * 60_000,
};
