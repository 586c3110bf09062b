/** Orders the first start of Compose services by their `depends_on`, and runs the setup services. */
import { setTimeout as sleep } from 'node:timers/promises';
import { usage } from '../../../support/lab-error.ts';
import { completed } from '../../compose/model.ts';
import type { HostedIncarnation } from '../../supervisor/node-host.ts';
import type { ServiceRunner } from './service-runner.ts';

/** Must exceed a service's start and its first health check. */
const waitMsMax = 60_000;
const pollMs = 200;

export class StartOrder {
  readonly #nodes: ServiceRunner[] = [];
  readonly #setup: readonly ServiceRunner[];
  readonly #afterSetup: () => Promise<unknown>;
  /** Aborted when the cluster ends, or with the error of a service that cannot start. */
  readonly #over = new AbortController();
  #setupStarts: Promise<unknown> | undefined;
  #setupEnds: Promise<unknown> | undefined;

  /** @param afterSetup called once, when the setup services have finished */
  constructor(setup: readonly ServiceRunner[], afterSetup: () => Promise<unknown>) {
    this.#afterSetup = afterSetup;
    this.#setup = setup;
  }

  addNode(node: ServiceRunner): void {
    this.#nodes.push(node);
  }

  /** The last node of a new cluster is ready only when the setup services have finished. */
  async start(node: ServiceRunner): Promise<HostedIncarnation> {
    if (node.hasStarted) return node.start();
    this.#setupStarts ??= Promise.allSettled(this.#setup.map((runner) => this.#startFirst(runner)));
    const onReady = async (): Promise<void> => {
      if (this.#setup.length === 0 || !this.#nodes.every(({ hasStarted }) => hasStarted)) return;
      // Some setup services never exit, so the timeout is no error.
      await (this.#setupEnds ??= this.#until(() => this.#setup.map(hasSucceeded).every(Boolean)).then(
        this.#afterSetup,
      ));
    };
    return { ...(await this.#startFirst(node)), onReady };
  }

  async cancel(): Promise<void> {
    this.#over.abort();
    await this.#setupStarts;
  }

  async #startFirst(runner: ServiceRunner): Promise<HostedIncarnation> {
    const { name, model } = runner.service;
    try {
      for (const other of [...this.#nodes, ...this.#setup]) {
        const condition = model.depends_on[other.service.name]?.condition;
        if (condition === undefined || (await this.#until(() => meets(other, condition)))) continue;
        throw usage(
          `The service ${name} waited ${waitMsMax / 1_000} s for ${other.service.name} (${condition}). Check that service, and that it comes earlier in the adapter's "services". Its last output:\n${other.log.tail()}`,
        );
      }
      return await runner.start();
    } catch (error) {
      this.#over.abort(error);
      throw error;
    }
  }

  /** Returns false after a timeout. */
  async #until(isMet: () => boolean | Promise<boolean>): Promise<boolean> {
    const untilMs = performance.now() + waitMsMax;
    while (performance.now() < untilMs) {
      this.#over.signal.throwIfAborted();
      if (await isMet()) return true;
      await sleep(pollMs);
    }
    return false;
  }
}

async function meets(runner: ServiceRunner, condition: string): Promise<boolean> {
  if (condition === completed) return hasSucceeded(runner);
  if (condition === 'service_healthy') return hasSucceeded(runner) || runner.isHealthy();
  return runner.hasStarted;
}

/** @throws LabError `usage` if the service has failed */
function hasSucceeded({ end, service, log }: ServiceRunner): boolean {
  if (end === undefined || end.code === 0) return end !== undefined;
  throw (
    end.failure ??
    usage(
      `The service ${service.name} exited with code ${end.code}, so the cluster was not set up. docs/test/compose.md explains which services run. Its last output:\n${log.tail()}`,
    )
  );
}
