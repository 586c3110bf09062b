import { setTimeout as sleep } from 'node:timers/promises';
import type { Exec } from '../../../adapters/adapter.ts';
import { isCrash } from '../../../cluster/exits.ts';
import { LabError, messageOf, usage } from '../../../support/lab-error.ts';
import type { HostedIncarnation, NodeEnd } from '../../supervisor/node-host.ts';
import type { NodeLog } from '../../supervisor/node-log.ts';
import { containerExec } from '../container-exec.ts';
import { incarnationOf, restartContainer } from '../container-incarnation.ts';
import { engineStatus, tolerate } from '../engine.ts';
import type { LabContainer } from '../lab-container.ts';
import { startWithRestarts } from './restart-policy.ts';
import type { PreparedService } from './service-container.ts';
import type Docker from 'dockerode';

/** A health check gets ten seconds in all, so that one that hangs counts as unhealthy and is run again. */
const healthPollMs = 100;
const healthPollsMax = 100;

/**
 * Runs one Compose service. Every start uses the same container, and not the lab's init: a store may keep its data
 * anywhere in the container, even in /tmp, which the init would empty.
 */
export class ServiceRunner {
  readonly service: PreparedService;
  readonly log: NodeLog;
  readonly exec: Exec;
  readonly #engine: Docker;
  readonly #configure: () => LabContainer;
  #container: Docker.Container | undefined;
  #incarnation: HostedIncarnation | undefined;
  #end: NodeEnd | undefined;

  constructor(engine: Docker, service: PreparedService, log: NodeLog, configure: () => LabContainer) {
    this.#engine = engine;
    this.service = service;
    this.log = log;
    this.exec = containerExec(engine, () => this.#container);
    this.#configure = configure;
  }

  get hasStarted(): boolean {
    return this.#incarnation !== undefined;
  }

  get container(): Docker.Container | undefined {
    return this.#container;
  }

  /** Set from the service's exit until its next start. */
  get end(): NodeEnd | undefined {
    return this.#end;
  }

  async start(): Promise<HostedIncarnation> {
    this.#end = undefined;
    // While a cluster forms, some stores panic until their peers are there.
    const isRestart = this.container !== undefined;
    const incarnation = await startWithRestarts(
      this.service.model,
      () => this.#startOnce(),
      (line) => this.log.note(line),
      (end) => isRestart && isCrash({ ...end, output: this.log.tail() }),
    );
    void incarnation.ended.then((end) => (this.#end = end));
    return (this.#incarnation = incarnation);
  }

  /** Removes the container with its files. The next start creates a new one. */
  async remove(): Promise<void> {
    const container = this.#container;
    if (container === undefined) return;
    if (this.#end === undefined) await this.#incarnation?.kill();
    await this.#incarnation?.ended;
    await tolerate(container.remove({ force: true, v: true }), 404, 409);
    this.#container = undefined;
  }

  /** Runs the health check now. The engine would first wait for its interval, which is 30 s by default. */
  async isHealthy(): Promise<boolean> {
    const { model, image } = this.service;
    const { Config: config } = await this.#engine.getImage(image).inspect();
    const [kind = 'NONE', ...words] =
      model.healthcheck?.test ?? (config as Docker.ContainerCreateOptions).Healthcheck?.Test ?? [];
    if (this.#container === undefined || kind === 'NONE') return this.hasStarted;
    try {
      const check = await this.#container.exec({ Cmd: kind === 'CMD' ? words : ['/bin/sh', '-c', ...words] });
      (await check.start({ Detach: true })).resume();
      for (let poll = 0; poll < healthPollsMax; poll++) {
        await sleep(healthPollMs);
        const { Running: isRunning, ExitCode: code } = await check.inspect();
        if (!isRunning) return code === 0;
      }
    } catch (error) {
      // The engine refuses while the container is down.
      if (engineStatus(error) === undefined) throw error;
    }
    return false;
  }

  async #startOnce(): Promise<HostedIncarnation> {
    const engine = this.#engine;
    try {
      if (this.#container !== undefined) return await restartContainer(engine, this.#container, this.log);
      const container = this.#configure();
      this.#container = engine.getContainer((await container.start()).getId());
      return incarnationOf(engine, this.#container, container.waitForEnd());
    } catch (cause) {
      if (cause instanceof LabError) throw cause;
      const problem = `The service ${this.service.name} could not be started: ${messageOf(cause).trim()}`;
      const { model, image } = this.service;
      // A pull would move the user's tag.
      if (engineStatus(cause) === 404 && model.platform !== undefined)
        throw usage(`${problem}. Run: docker pull --platform ${model.platform} ${image}`);
      throw engineStatus(cause) === 400
        ? usage(`${problem}. Check its command and mounts.`)
        : new LabError('engine', problem, { cause });
    }
  }
}
