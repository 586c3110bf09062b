import { isDeepStrictEqual } from 'node:util';
import type Docker from 'dockerode';
import type { MountSettings } from 'dockerode';
import { LabError, messageOf, usage } from '../../support/lab-error.ts';
import type { Exec } from '../../adapters/adapter.ts';
import { NodeStartError } from '../../cluster/cluster.ts';
import type { StoredFile } from '../../disks/file-damage.ts';
import { LoopDisk } from '../../disks/loop-disk.ts';
import { RecordedDisk } from '../../disks/recorded-disk.ts';
import type { HostedIncarnation, NodeHost } from '../supervisor/node-host.ts';
import { containerExec } from './container-exec.ts';
import { incarnationOf, restartContainer } from './container-incarnation.ts';
import { ContainerInit, type NodeCommand } from './container-init.ts';
import { engineStatus, tolerate } from './engine.ts';
import { InitOutput } from './init-output.ts';
import { isInContainer, type ProcessStat } from '../../os/proc.ts';
import type { LabContainer } from './lab-container.ts';
import { commandOf, containerOfInit, containerOfNode, type NodeContainerOptions } from './node-container.ts';
import { imageVolumesOf, makeDataDirectory, volumeFiles, type Volume } from './node-volume.ts';
import type { VolumeSizes } from './volume-sizes.ts';

export interface ContainerHostOptions extends NodeContainerOptions {
  /** The mount of the lab's init. Undefined if containers cannot use it. */
  readonly init: MountSettings | undefined;
  readonly volumeSizes: VolumeSizes;
}

/**
 * Runs a node in a container, with its data on a volume. Testcontainers starts the container, and the lab's init
 * starts and kills the node in it. Where the init does not work, the node is the container's first process, and
 * dockerode kills and restarts the whole container.
 */
export class ContainerHost implements NodeHost {
  readonly exec: Exec;
  readonly #options: ContainerHostOptions;
  /** Undefined once the init has turned out not to work. */
  #initMount: MountSettings | undefined;
  #container: Docker.Container | undefined;
  #init: ContainerInit | undefined;
  /** The volume of the node's data, and those that its image declares. */
  #volumes: readonly Volume[] = [];
  #hasInitialData = false;
  /** The command of a container without the init. */
  #command: NodeCommand | undefined;

  constructor(options: ContainerHostOptions) {
    this.#options = options;
    this.#initMount = options.init;
    this.exec = containerExec(options.engine, () => this.#container);
  }

  /** Starts the container with the init, but not the node. A spare node then starts as quickly as any other. */
  async prepare(): Promise<void> {
    if (this.#initMount === undefined || this.#init !== undefined) return;
    const { engine, log, disk } = this.#options;
    const output = new InitOutput(log);
    const loopDisk = disk instanceof LoopDisk ? disk : undefined;
    const container = await containerOfInit(this.#options, this.#initMount, output);
    await loopDisk?.remove();
    try {
      const started = await this.#create(container);
      this.#init = await ContainerInit.attach(engine, started, container.waitForEnd(), output);
    } catch (error) {
      // For example, a remote engine cannot mount the init.
      log.note(`[raft-lab] each crash will restart the container: ${messageOf(error)}`);
      await this.#abandonInit();
    }
    await loopDisk?.mount();
  }

  async start(): Promise<HostedIncarnation> {
    const { engine, log } = this.#options;
    try {
      if (this.#init?.isAlive === false) await this.#abandonInit();
      await this.prepare();
      const command = await commandOf(this.#options);
      // A container's command is fixed, but a node's may change, for example because it joins only once.
      if (this.#init === undefined && !isDeepStrictEqual(command, this.#command))
        await this.#removeContainer();
      if (this.#container === undefined) return await this.#startAsFirstProcess(command);
      await this.#prepareDisk(this.#container);
      if (this.#init === undefined) return await restartContainer(engine, this.#container, log);
      return await this.#init.start(command);
    } catch (error) {
      throw whyNotStarted(error, this.#container !== undefined, this.#options);
    }
  }

  /** Some images need their own first process, such as s6-overlay, or write to `/proc/1/fd/1`. */
  async fallBack(): Promise<string | undefined> {
    if (this.#init === undefined) return undefined;
    await this.#abandonInit();
    return "starting the node again, as its container's first process";
  }

  /** The first process of a container leads a session, so most processes need no further look. */
  owns({ pid, session }: ProcessStat): boolean {
    return pid === session && this.#container !== undefined && isInContainer(pid, this.#container.id);
  }

  async wipe(): Promise<void> {
    const { engine, disk, volume } = this.#options;
    // The engine cannot replace a volume of a running container.
    const staysUp = this.#init?.isAlive === true && disk !== undefined && this.#volumes.length === 1;
    if (!staysUp) await this.#removeContainer();
    this.#hasInitialData = false;
    if (disk !== undefined) await disk.renew();
    else await tolerate(engine.getVolume(volume).remove(), 404);
  }

  async files(): Promise<readonly StoredFile[]> {
    return this.#container === undefined ? [] : volumeFiles(this.#container);
  }

  async diskBytes(): Promise<number | undefined> {
    const hasRun = this.#hasInitialData && this.#container !== undefined;
    return hasRun ? this.#options.volumeSizes.measure(this.#volumes) : 0;
  }

  async #create(container: LabContainer): Promise<Docker.Container> {
    const { engine, volume, labels, disk } = this.#options;
    await engine.createVolume({ Name: volume, Labels: labels });
    const { Mountpoint: directory } = await engine.getVolume(volume).inspect();
    const started = await container
      .withPreparation(async (created) => {
        // A disk that supports power cuts already has the directory.
        if (disk === undefined) await makeDataDirectory(created, []);
        this.#volumes = [{ name: volume, directory }, ...(await imageVolumesOf(created))];
      })
      .start()
      .finally(() => (this.#container = container.created));
    return engine.getContainer(started.getId());
  }

  async #startAsFirstProcess(command: NodeCommand): Promise<HostedIncarnation> {
    this.#command = command;
    const container = containerOfNode(this.#options, command);
    const started = await this.#create(container.withPreparation((created) => this.#prepareDisk(created)));
    return incarnationOf(this.#options.engine, started, container.waitForEnd());
  }

  async #prepareDisk(container: Docker.Container): Promise<void> {
    const { disk, initialData } = this.#options;
    const isRestored = async (): Promise<boolean> => disk instanceof RecordedDisk && !(await disk.isEmpty());
    const entries = this.#hasInitialData || (await isRestored()) ? [] : await initialData();
    if (entries.length > 0) {
      await makeDataDirectory(container, entries);
      await disk?.flush();
    }
    this.#hasInitialData = true;
    if (disk instanceof RecordedDisk) await disk.beginIncarnation();
    this.#options.stepper?.beginIncarnation();
  }

  async #abandonInit(): Promise<void> {
    this.#initMount = undefined;
    await this.#removeContainer();
  }

  async #removeContainer(): Promise<void> {
    if (this.#container !== undefined) await tolerate(this.#container.remove({ force: true, v: true }), 404);
    this.#container = undefined;
    this.#init = undefined;
  }
}

function whyNotStarted(
  error: unknown,
  isCreated: boolean,
  { id, image, command, folder, log }: ContainerHostOptions,
): Error {
  if (error instanceof LabError && error.code === 'usage') return error;
  const reason = messageOf(error);
  if (!isCreated)
    return new LabError('engine', `Could not create a container from ${image}: ${reason}`, {
      cause: error,
    });
  const program = folder === undefined ? undefined : command[0];
  if (program !== undefined && engineStatus(error) === 400)
    return usage(`cannot run ${JSON.stringify(program)} in the image ${image}: ${reason}`);
  // The container engine responds with 400 or 404 if the command does not exist in the image. That is the
  // fault of the node's image, not of the lab.
  if (engineStatus(error) === 400 || engineStatus(error) === 404)
    return new NodeStartError(id, 'exited', `${id} could not be started: ${reason}`, log.tail());
  return new LabError('engine', `The container of ${id} could not be started: ${reason}`, { cause: error });
}
