/** The limits of one run of one of the course's tests. */

export interface TestLimits {
  /** In virtual time, a test fails if it exceeds one of these counts. `bridge/seeded/work.go` describes them. */
  readonly work: Readonly<
    Record<'burst' | 'iterations' | 'steps' | 'rpcs' | 'goroutines' | 'encoded' | 'printed', number>
  >;
  /** On the test's own clock. The course's tester fails a test after two minutes, but only if the test ends. */
  readonly testMinutes: number;
  /**
   * The CPU time for 0.1 s of virtual time. This limit and the following ones are for work that is not counted, such
   * as a loop in a library. They depend on the machine, so a test that reaches one has no result.
   */
  readonly tickCpuSeconds: number;
  readonly cpuSeconds: number;
  /** On Linux, the kernel limits each process. Elsewhere, the lab polls the resident memory of all the test's processes. */
  readonly memoryBytes: number;
  /** Ends a test that waits for something outside the process, and thus uses no CPU time. */
  readonly realMs: number;
}

export const testLimits: TestLimits = {
  work: {
    burst: 200e6,
    iterations: 3e9,
    steps: 100e6,
    rpcs: 150_000,
    goroutines: 50_000,
    encoded: 1e9,
    printed: 500e6,
  },
  testMinutes: 2,
  tickCpuSeconds: 30,
  cpuSeconds: 300,
  memoryBytes: 2 * 2 ** 30,
  realMs: 15 * 60_000,
};

/** The tests of a service run many clients and several Raft groups, and some have several phases. */
export const laterLabLimits: TestLimits = {
  ...testLimits,
  work: { ...testLimits.work, iterations: 30e9, steps: 1e9, encoded: 20e9 },
  testMinutes: 5,
};
