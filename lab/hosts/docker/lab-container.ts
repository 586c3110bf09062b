import type Docker from 'dockerode';
import type { HostConfig, MountSettings } from 'dockerode';
import type { StartedTestContainer, StartupStatus } from 'testcontainers';
import { captureOutput, type ContainerEnd, type OutputSink } from './container-output.ts';
import { hardened } from './limits.ts';
import { GenericContainer, StartupCheckStrategy } from './testcontainers.ts';
import type { MountedFolder } from './mounted-folder.ts';
import type { LabNetwork } from './networks.ts';

/**
 * A Testcontainers wait strategy that succeeds at once. If a wait strategy fails, Testcontainers removes the
 * container, and the lab could no longer report its exit code.
 */
class NoWait extends StartupCheckStrategy {
  override checkStartupState(): Promise<StartupStatus> {
    return Promise.resolve('SUCCESS');
  }
}

/**
 * The Testcontainers container for nodes, Toxiproxy and builds (docs/adr/0007). By default it has the limits
 * of `limits.ts` and no network. It never pulls its image, so the image must already exist locally.
 */
export class LabContainer extends GenericContainer {
  readonly #engine: Docker;
  /** Hooks that run after the container is created and before it starts. */
  readonly #preparations: ((container: Docker.Container) => Promise<unknown>)[] = [];
  #created: Docker.Container | undefined;
  #waitForEnd: (() => Promise<ContainerEnd>) | undefined;

  /** @param output receives standard output and standard error, from the first byte on */
  constructor(engine: Docker, image: string, output: OutputSink, limits: HostConfig = hardened) {
    super(image);
    // Restore the image name, because Testcontainers prepends TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX to it,
    // even for images that were built locally.
    Object.assign(this.imageName, { string: image });
    this.createOpts.Image = image;
    this.#engine = engine;
    this
      // With automatic cleanup, Testcontainers would start its reaper, Ryuk, which listens on all interfaces
      // and removes whatever a client names. The lab's watchdog removes leftovers instead.
      .withAutoCleanup(false)
      .withWaitStrategy(new NoWait())
      .withNetworkMode('none')
      .withHostConfig(limits)
      .withPreparation(
        async (container) => (this.#waitForEnd = await captureOutput(engine, container, output)),
      );
  }

  /** Rejects if the image is missing, which Testcontainers would otherwise pull. */
  override async start(): Promise<StartedTestContainer> {
    await this.#engine.getImage(this.imageName.string).inspect();
    return super.start();
  }

  /**
   * dockerode's handle on the container. It is set as soon as the container exists, even if `start` then
   * fails.
   */
  get created(): Docker.Container | undefined {
    return this.#created;
  }

  /** Call once after `start`. Resolves when the container has exited and its output has arrived. */
  waitForEnd(): Promise<ContainerEnd> {
    if (this.#waitForEnd === undefined) throw new Error('the container was not started');
    return this.#waitForEnd();
  }

  /**
   * Sets options for which Testcontainers has no method. Setting an option again replaces its earlier value.
   */
  withHostConfig(hostConfig: HostConfig): this {
    Object.assign(this.hostConfig, hostConfig);
    return this;
  }

  /** Like `withHostConfig`, for the options of the container itself. */
  withConfig(config: Docker.ContainerCreateOptions): this {
    Object.assign(this.createOpts, config);
    return this;
  }

  withPreparation(prepare: (container: Docker.Container) => Promise<unknown>): this {
    this.#preparations.push(prepare);
    return this;
  }

  withBinds(binds: readonly string[]): this {
    return this.withHostConfig({ Binds: [...(this.hostConfig.Binds ?? []), ...binds] });
  }

  withMounts(mounts: readonly MountSettings[]): this {
    return this.withHostConfig({ Mounts: [...(this.hostConfig.Mounts ?? []), ...mounts] });
  }

  withOpenStdin(): this {
    this.createOpts.OpenStdin = true;
    return this;
  }

  /** Mounts a folder of this machine as the working directory, and runs the container as the folder's owner. */
  withFolder({ WorkingDir, User, Mounts, SecurityOpt }: MountedFolder): this {
    return this.withWorkingDir(WorkingDir)
      .withUser(User)
      .withMounts(Mounts)
      .withHostConfig({ SecurityOpt: [...(hardened.SecurityOpt as string[]), ...SecurityOpt] });
  }

  /**
   * Connects the container to each network, at the IP address that the subnet reserves for `role`. The
   * addresses stay the same after a restart.
   */
  withStaticAddresses(
    [first, ...others]: readonly [LabNetwork, ...LabNetwork[]],
    role: 'node' | 'proxy',
  ): this {
    const endpointOn = ({ subnet }: LabNetwork) => ({ IPAMConfig: { IPv4Address: subnet[role] } });
    // Engines before Docker 25 accept only one network at creation.
    this.createOpts.NetworkingConfig = { EndpointsConfig: { [first.name]: endpointOn(first) } };
    const connect = (network: LabNetwork, { id }: Docker.Container): Promise<unknown> =>
      this.#engine.getNetwork(network.name).connect({ Container: id, EndpointConfig: endpointOn(network) });
    return this.withNetworkMode(first.name).withPreparation((container) =>
      Promise.all(others.map((network) => connect(network, container))),
    );
  }

  /** Shares another container's network, host name and hosts file. */
  withNetworkOf(owner: StartedTestContainer): this {
    return this.withNetworkMode(`container:${owner.getId()}`);
  }

  /**
   * Like `withExposedPorts`, but publishes the ports only on `hostAddress` instead of on every network
   * interface.
   * @param hostPortOf returns the port of the host to use. By default, the engine chooses one.
   */
  withExposedPortsOn(
    hostAddress: string,
    ports: readonly number[],
    hostPortOf?: (port: number) => number,
  ): this {
    const bindings = ports.map(
      (port) => [`${port}/tcp`, [{ HostIp: hostAddress, HostPort: `${hostPortOf?.(port) ?? ''}` }]] as const,
    );
    return this.withExposedPorts(...ports).withHostConfig({ PortBindings: Object.fromEntries(bindings) });
  }

  protected override async containerCreated(id: string): Promise<void> {
    const container = this.#engine.getContainer(id);
    this.#created = container;
    await Promise.all(this.#preparations.map((prepare) => prepare(container)));
  }
}
