/** Replaces the mounts of Compose services, so that a run can write neither to the user's folders nor to their volumes. */
import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, posix, relative } from 'node:path';
import { messageOf, usage } from '../../support/lab-error.ts';
import { diskUseOf } from '../../os/disk-bytes.ts';
import type { NamedService, ServiceModel } from './model.ts';
import type { ComposeProject } from './read-compose.ts';

const copyMebibytesMax = 512;
const dataName =
  /(data|(^|[^a-z])(datadir|database|db|state|storage|volumes?|node-?\d+|wal|snapshots?|logs?|tmp|var\/lib))($|[^a-z])/i;
const settingsName = /conf|cert|tls|ssl|script|secret|\.d$/i;
const settingsFile = /\.(conf|cfg|ini|toml|hcl|ya?ml|properties|sh|pem|crt)$|^config\.json$/i;

/** A volume of the run, which stands in for a volume or a folder of the user. */
export interface FreshVolume {
  /** The user's volume or folder. Services with the same key share the volume. */
  readonly key: string;
  readonly isFolder: boolean;
  /** What the volume starts with: the whole folder, or these files of it. */
  readonly copied: 'all' | readonly string[];
}

export type ServiceMount = { readonly target: string } & (
  | { readonly kind: 'volume'; readonly volume: FreshVolume; readonly isReadOnly: boolean }
  | { readonly kind: 'read-only' | 'file'; readonly source: string }
  | { readonly kind: 'content'; readonly content: Buffer }
  | { readonly kind: 'tmpfs'; readonly options: string }
);

/** @throws LabError `usage` if a mount cannot be replaced */
export async function mountsOf(
  project: ComposeProject,
  { name, model }: NamedService,
): Promise<ServiceMount[]> {
  const inMemory = model.tmpfs.map((entry): ServiceMount => {
    const [target = '', options = ''] = entry.split(':');
    return { kind: 'tmpfs', target, options };
  });
  try {
    const others = await Promise.all([
      ...model.volumes.map((mount) => replace(project, name, mount)),
      ...model.configs.map((grant) => grantedFile(project, 'configs', grant)),
      ...model.secrets.map((grant) => grantedFile(project, 'secrets', grant)),
    ]);
    return [...inMemory, ...others];
  } catch (error) {
    throw usage(`The lab cannot give the service ${name} its files: ${messageOf(error)} (docs/compose.md).`);
  }
}

async function replace(
  project: ComposeProject,
  service: string,
  mount: ServiceModel['volumes'][number],
): Promise<ServiceMount> {
  const { type, target, source = `${service}:${target}`, read_only: isReadOnly } = mount;
  const fresh = (copied: FreshVolume['copied']): ServiceMount => ({
    kind: 'volume',
    volume: { key: source, isFolder: type === 'bind', copied },
    target,
    isReadOnly,
  });
  if (type === 'tmpfs') return { kind: 'tmpfs', target, options: '' };
  const found = type === 'bind' ? await stat(source).catch(() => undefined) : undefined;
  // Docker would create a missing folder.
  if (found === undefined) return fresh([]);
  if (!found.isFile() && !found.isDirectory())
    throw new Error(`${source} is a socket or a device. Remove that mount in a copy of the file`);
  const written = [...project.nodes, ...project.setup]
    .flatMap(({ model }) => model.volumes)
    .find((other) => other.source === source && !other.read_only);
  if (written === undefined) return { kind: 'read-only', source, target };
  if (found.isFile()) return { kind: 'file', source: await realpath(source), target };
  // Old data is never copied: a copy of a running store is inconsistent, and the nodes would get the blame.
  if (holdsData(relative(dirname(project.file), source), written.target))
    return fresh(await settingsIn(source));
  if ((await diskUseOf(source, ({ size }) => size)).bytes > copyMebibytesMax * 2 ** 20)
    throw new Error(
      `${source} is unreadable or larger than ${copyMebibytesMax} MiB, so it cannot be copied. Mount it with ":ro", or use a named volume for data`,
    );
  return fresh('all');
}

function holdsData(source: string, target: string): boolean {
  const paths = [source, target];
  return (
    source !== '' &&
    paths.some((path) => dataName.test(path)) &&
    !paths.some((path) => settingsName.test(basename(path)))
  );
}

async function settingsIn(folder: string): Promise<string[]> {
  // A data folder often belongs to the container's user.
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  return entries
    .filter((entry) => entry.isFile() && settingsFile.test(entry.name))
    .map(({ name }) => join(folder, name));
}

async function grantedFile(
  { model }: ComposeProject,
  kind: 'configs' | 'secrets',
  { source, target = source }: ServiceModel['configs'][number],
): Promise<ServiceMount> {
  const { file, environment = '', content = process.env[environment] } = model[kind][source] ?? {};
  const bytes = file === undefined ? content : await readFile(file);
  if (bytes === undefined) throw new Error(`${kind}.${source} is external or unset. Give it a file`);
  const folder = kind === 'secrets' ? '/run/secrets' : '/';
  return { kind: 'content', content: Buffer.from(bytes), target: posix.resolve(folder, target) };
}
