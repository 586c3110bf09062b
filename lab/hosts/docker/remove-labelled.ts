/**
 * Removes the containers, networks and volumes of a test run. The cluster calls this code during its cleanup.
 * If the lab is killed, the watchdog process runs this file instead, with the run ID as the argument.
 */
import type Docker from 'dockerode';
import { getContainerRuntimeClient } from './testcontainers.ts';
import { runLabel, tolerate } from './engine.ts';
import { unmountDisks } from './volume-disks.ts';
import { endEngineShell } from './engine-shell.ts';

/**
 * The maximum number of cleanup rounds. One round is not enough: if the lab was killed, its last request to
 * the container engine may still create a container, network or volume afterwards.
 */
const roundsMax = 20;
const roundMs = 250;

/**
 * Removes the containers, networks and volumes with the run's label. Rejects if something could not be
 * removed.
 * @param quietRounds how many consecutive rounds must find nothing to remove before cleanup ends
 */
export async function removeLabelled(runId: string, quietRounds = 1): Promise<void> {
  const engine = await openEngine();
  let quiet = 0;
  let problem: unknown;
  for (let round = 0; round < roundsMax; round++) {
    try {
      quiet = (await removeOnce(engine, runId)) ? 0 : quiet + 1;
      problem = undefined;
    } catch (error) {
      // A network is busy while a container is detaching from it. The next round tries again.
      problem = error;
    }
    if (quiet >= quietRounds) return;
    if (quiet > 0 || problem !== undefined) await new Promise((resolve) => setTimeout(resolve, roundMs));
  }
  throw new Error(
    `could not remove everything labelled ${runLabel}=${runId}; see docker ps, docker network ls and docker volume ls with --filter label=${runLabel}=${runId}`,
    { cause: problem },
  );
}

/** The names of all containers, networks and volumes with the run's label. */
export async function findLabelled(runId: string): Promise<string[]> {
  const { containers, networks, volumes } = await find(await openEngine(), runId);
  return [
    ...containers.map(({ Names }) => `container ${Names.join(' ')}`),
    ...networks.map(({ Name }) => `network ${Name}`),
    ...volumes.map(({ Name }) => `volume ${Name}`),
  ];
}

/** Unlike `requireEngine`, this waits for a slow engine. Giving up would leave the run's resources behind. */
async function openEngine(): Promise<Docker> {
  return (await getContainerRuntimeClient()).container.dockerode;
}

async function find(engine: Docker, runId: string) {
  const filters = { label: [`${runLabel}=${runId}`] };
  const [containers, networks, { Volumes: volumes }] = await Promise.all([
    engine.listContainers({ all: true, filters }),
    engine.listNetworks({ filters }),
    engine.listVolumes({ filters }),
  ]);
  return { containers, networks, volumes };
}

async function removeOnce(engine: Docker, runId: string): Promise<boolean> {
  const { containers, networks, volumes } = await find(engine, runId);
  // An unmount error can be ignored here, because removing the volume below then fails and reports the
  // problem.
  await unmountDisks(engine, volumes).catch(() => undefined);
  await endEngineShell(runId);
  await Promise.all(
    containers.map(({ Id }) => tolerate(engine.getContainer(Id).remove({ force: true, v: true }), 404, 409)),
  );
  await Promise.all([
    ...networks.map(({ Id }) => tolerate(engine.getNetwork(Id).remove(), 404)),
    ...volumes.map(({ Name }) => tolerate(engine.getVolume(Name).remove(), 404)),
  ]);
  return containers.length + networks.length + volumes.length > 0;
}

if (process.argv[1] === import.meta.filename) {
  const runId = process.argv[2];
  if (runId === undefined || runId === '') {
    console.error('usage: remove-labelled.ts RUN-ID');
    process.exitCode = 64;
  } else {
    // The CommonJS build cannot contain a top-level await. A rejection still ends the process with an error.
    void removeLabelled(runId, 4);
  }
}
