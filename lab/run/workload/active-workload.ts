import {
  forkSeed,
  mixed,
  registerOperations,
  registers,
  toOperations,
  type KeyRequest,
  type ClientRole,
  type DataKind,
  type RegisterEvent,
  type Workload,
  type WorkloadRun,
} from '@raft-lab/workloads';
import { isClientEvent } from '../../formats/history/operations.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { usage } from '../../support/lab-error.ts';
import type { ClientOutcome } from '../client/outcome.ts';
import type { RunContext } from '../run-context.ts';

/** The longest value that the node contract allows. */
export const contractValueBytesMax = 65_536;
/** The history records at most this many violations of a workload's own check. */
const violationsMax = 100;

/** Connects a `Workload` to a run. */
export class ActiveWorkload {
  /** The workload that the name `custom` stands for. */
  custom: Workload | undefined;
  valueBytesMax = contractValueBytesMax;
  /** The unusual data that a store with an adapter has returned unchanged. */
  acceptedData: readonly DataKind[] = [];
  readonly #context: RunContext;
  /** Kept only for a workload with a check of its own. */
  readonly #events: RegisterEvent[] = [];
  #name = '';
  #run: WorkloadRun | undefined;

  constructor(context: RunContext) {
    this.#context = context;
  }

  start({ name, keys, data }: Plan['workload'], roles: readonly ClientRole[]): Pick<WorkloadRun, 'next'> {
    const { plan, guarantees, recorder } = this.#context;
    const workload = { registers, mixed, custom: this.custom }[name];
    if (workload === undefined)
      throw usage(
        'A custom workload needs a real cluster and its module. Use test --plan with --workload FILE.',
      );
    const { hasFullRegisters } = guarantees;
    const beganNs = recorder.timeNs();
    this.#name = workload.name;
    this.#run = workload.start({
      seed: forkSeed(plan.seed, 'workload'),
      roles,
      keys,
      voters: plan.voters.length,
      writesEmpty: hasFullRegisters,
      data: data && {
        kinds: hasFullRegisters ? [...new Set(data)] : this.acceptedData,
        combines: hasFullRegisters,
      },
      valueBytesMax: this.valueBytesMax,
      elapsedMs: () => (recorder.timeNs() - beganNs) / 1e6,
    });
    if (this.#run.check !== undefined) {
      for (const event of recorder.events.filter(isClientEvent)) this.#events.push(event);
      recorder.onEvent((event) => {
        if (isClientEvent(event)) this.#events.push(event);
      });
    }
    return this.#run;
  }

  completed(request: KeyRequest, outcome: ClientOutcome): void {
    const { type } = outcome;
    if (request.f === 'append') return;
    try {
      this.#run?.completed?.(
        request,
        type === 'ok' ? { type, value: registerOperations.valueAfter(request, outcome.answer) } : { type },
      );
    } catch (error) {
      // Nothing awaits the operations of a burst until the workload ends.
      this.#context.fail(error);
    }
  }

  finalReads(): readonly string[] {
    return this.#run?.finalReads?.() ?? [];
  }

  /** Runs the workload's own check, if it has one, and records the result. */
  check(): void {
    if (this.#run?.check === undefined) return;
    const keys = new Set(this.finalReads());
    const operations = toOperations(this.#events.filter(({ key }) => keys.has(key)));
    const violations = this.#run
      .check(operations)
      .slice(0, violationsMax)
      .map(({ message, operations: ids = [] }) => ({ message, operations: [...ids] }));
    const examined = operations.filter(({ outcome }) => outcome === 'ok').length;
    this.#context.recorder.observe({
      f: 'workload-check',
      value: { name: this.#name, examined, violations },
    });
  }
}
