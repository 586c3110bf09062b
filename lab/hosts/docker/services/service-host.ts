/** Runs a Compose service as a node. */
import type Docker from 'dockerode';
import type { Disk } from '../../../disks/disk.ts';
import { usage } from '../../../support/lab-error.ts';
import { usesVolume, volumeMountsOf } from '../../compose/data-volumes.ts';
import type { NodeHost } from '../../supervisor/node-host.ts';
import type { StoringService } from './service-disks.ts';
import type { ServiceRunner } from './service-runner.ts';
import type { ServiceVolumes } from './service-volumes.ts';
import type { StartOrder } from './start-order.ts';
import { requireDataOnDisk } from './stray-writes.ts';

interface ServiceHostOptions {
  readonly engine: Docker;
  readonly service: StoringService;
  readonly runner: ServiceRunner;
  readonly setup: readonly ServiceRunner[];
  readonly order: StartOrder;
  readonly volumes: ServiceVolumes;
  readonly disk: Disk | undefined;
  /** Whether the adapter names the data folders. */
  readonly isDeclared: boolean;
}

export function serviceHost(options: ServiceHostOptions): NodeHost {
  const { engine, service, runner, setup, order, volumes, disk, isDeclared } = options;
  let readyMs: number | undefined;
  let isExamined = false;
  return {
    async start() {
      if (disk !== undefined && runner.container !== undefined && readyMs !== undefined) {
        // A running container would keep the volume on the disk from before the power cut.
        for (const job of setup)
          if (service.data.some((mount) => usesVolume(job.service, mount))) await job.remove();
        if (!isExamined) await requireDataOnDisk(runner.container, service, readyMs, isDeclared);
        isExamined = true;
      }
      const incarnation = await order.start(runner);
      return {
        ...incarnation,
        async onReady() {
          await incarnation.onReady?.();
          readyMs ??= Date.parse(((await engine.info()) as { readonly SystemTime: string }).SystemTime);
        },
      };
    },
    async wipe() {
      const shared = volumeMountsOf(service).find(
        (mount) => !mount.isReadOnly && !service.data.includes(mount),
      );
      if (shared !== undefined && (!isDeclared || service.data.length === 0))
        throw usage(
          `The lab cannot empty the service ${service.name}, which may keep data in ${shared.target}. List the folders of its data as "dataFolders" in the adapter.`,
        );
      await runner.remove();
      readyMs = undefined;
      await disk?.renew();
      await volumes.create(service.data.map(({ volume }) => volume));
      await disk?.flush();
    },
    exec: runner.exec,
    diskBytes: () => Promise.resolve(undefined),
  };
}
