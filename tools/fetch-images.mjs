/**
 * Pulls the images of `make jepsen`, or compiles Toxiproxy if its image cannot be pulled. This runs beside the first
 * `npm ci`, so it uses the system's Node and no library. It only saves time, and ignores all failures: the lab
 * prepares whatever is still missing, and reports the cause if it cannot.
 */
import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

const root = new URL('..', import.meta.url);
const images = JSON.parse(readFileSync(new URL('lab/hosts/docker/images/pinned-images.json', root), 'utf8'));
const engineTimeoutMs = 5_000;
/** The lab continues a slower pull, and shows its progress. */
const pullTimeoutMs = 45_000;
const buildTimeoutMs = 300_000;

/** Resolves with undefined if the command succeeds, and otherwise with its error. */
function errorOf(timeout, program, ...parameters) {
  return new Promise((resolve) => {
    execFile(program, parameters, { cwd: root, timeout }, (error) => resolve(error ?? undefined));
  });
}

const has = async (image) =>
  (await errorOf(engineTimeoutMs, 'docker', 'image', 'inspect', image)) === undefined;
const pull = async (image) =>
  (await has(image)) ? undefined : errorOf(pullTimeoutMs, 'docker', 'pull', image);

async function fetchToxiproxy() {
  if ((await has(images.builtToxiproxy)) || existsSync(new URL('.cache/bin/toxiproxy-server', root))) return;
  const error = await pull(images.toxiproxy);
  if (error === undefined || error.killed || process.platform !== 'linux') return;
  console.log('Compiling the network proxy Toxiproxy on this machine (first run only)');
  await errorOf(buildTimeoutMs, 'docker/offline/build-toxiproxy.sh', '.cache/bin');
}

// Only the lab knows how to pull from Testcontainers' mirror.
const hasMirror = Boolean(process.env.TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX);
if ((await errorOf(engineTimeoutMs, 'docker', 'info')) === undefined)
  await Promise.all([fetchToxiproxy(), hasMirror || pull(images.node)]);
