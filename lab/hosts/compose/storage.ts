/** Replaces the mounts of Compose services, so that a run can write neither to the user's folders nor to their volumes. */
import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { dirname, join, posix, relative } from 'node:path';
import { isWithin } from '../../support/is-within.ts';
import { messageOf, usage } from '../../support/lab-error.ts';
import {
  entriesOf,
  guessCopied,
  isNamedLikeData,
  requireNoOldData,
  type PathReference,
} from './folder-contents.ts';
import type { NamedService, ServiceModel } from './model.ts';
import type { ComposeProject } from './read-compose.ts';

/** A volume of the run, which stands in for a volume or a folder of the user. */
export interface FreshVolume {
  /** Services with the same key share the volume. */
  readonly key: string;
  /** The user's folder, which may not exist. */
  readonly folder?: string | undefined;
  /** Whether only the adapter's `dataFolders` asks for this volume. */
  readonly isAdded?: boolean;
  /** What the volume starts with: the whole folder, or these files and folders of it. */
  readonly copied: 'all' | readonly string[];
  /** The folders in it that start empty anyway, because they have their own mounts. */
  readonly except?: readonly string[];
}

export type ServiceMount = { readonly target: string } & (
  | { readonly kind: 'volume'; readonly volume: FreshVolume; readonly isReadOnly: boolean }
  | { readonly kind: 'read-only' | 'file'; readonly source: string }
  | ({ readonly kind: 'content'; readonly content: Buffer } & Readonly<
      Record<'mode' | 'uid' | 'gid', number>
    >)
  | { readonly kind: 'tmpfs'; readonly options: string }
);

type Mount = ServiceModel['volumes'][number];

/**
 * @param imageVolumes the paths of the `VOLUME` instructions of the service's image
 * @throws LabError `usage` if a mount cannot be replaced
 */
export async function mountsOf(
  project: ComposeProject,
  service: NamedService,
  imageVolumes: readonly string[] = [],
): Promise<ServiceMount[]> {
  const { name, model } = service;
  const inMemory = model.tmpfs.map((entry): ServiceMount => {
    const [target = '', options = ''] = entry.split(':');
    return { kind: 'tmpfs', target: posix.resolve('/', target), options };
  });
  try {
    const mounts = [
      ...inMemory,
      ...(await Promise.all(volumesOf(project, service).map((mount) => replace(project, name, mount)))),
      ...model.configs.map((grant) => grantedFile(project, 'configs', grant)),
      ...model.secrets.map((grant) => grantedFile(project, 'secrets', grant)),
    ];
    for (const target of imageVolumes.map((path) => posix.resolve('/', path)))
      if (!mounts.some((mount) => mount.target === target))
        mounts.push(await replace(project, name, { type: 'volume', target, read_only: false }));
    return mounts;
  } catch (error) {
    throw usage(
      `The lab cannot give the service ${name} its files: ${messageOf(error)} (docs/test/compose.md).`,
    );
  }
}

/** @throws LabError `usage` if an entry of `keepFiles` names nothing */
export function requireKeptFiles({ nodes, setup, keepFiles = [] }: ComposeProject): void {
  const binds = [...nodes, ...setup]
    .flatMap(({ model }) => model.volumes)
    .filter(({ type }) => type === 'bind');
  for (const path of keepFiles)
    if (!binds.some((mount) => isWithin(path, mount.target) && existsSync(hostPathOf(mount, path))))
      throw usage(
        `The adapter's "keepFiles" lists ${path}, but no bind mount has such a file. Give its path in the container.`,
      );
}

/** Adds a mount for each of a node's data folders that has none. */
function volumesOf({ nodes, dataFolders = [] }: ComposeProject, { name, model }: NamedService): Mount[] {
  if (!nodes.some((node) => node.name === name)) return model.volumes;
  const added = dataFolders.flatMap((target): Mount[] => {
    const [outer] = model.volumes
      .filter((mount) => isWithin(target, mount.target))
      .toSorted((one, other) => other.target.length - one.target.length);
    if (outer?.target === target) return [];
    if (outer?.type !== 'bind') return [{ type: 'added', target, read_only: false }];
    return [{ ...outer, source: hostPathOf(outer, target), target }];
  });
  return [...model.volumes, ...added];
}

function hostPathOf({ source = '', target }: Mount, path: string): string {
  return join(source, posix.relative(target, path));
}

async function replace(project: ComposeProject, service: string, mount: Mount): Promise<ServiceMount> {
  const { type, target, source = `${service}:${target}`, read_only: isReadOnly } = mount;
  if (type === 'tmpfs') return { kind: 'tmpfs', target, options: '' };
  const isSame = (other: Mount): boolean => other.source === source;
  const sharing = project.nodes.filter((node) => volumesOf(project, node).some(isSame));
  // A power cut must hit one node only.
  const key = sharing.length > 1 && isDeclaredData(project, mount) ? `${service}:${source}` : source;
  const fresh = (contents: Pick<FreshVolume, 'copied' | 'except'>): ServiceMount => ({
    kind: 'volume',
    volume: { key, folder: type === 'bind' ? source : undefined, isAdded: type === 'added', ...contents },
    target,
    isReadOnly,
  });
  const found = type === 'bind' ? await stat(source).catch(() => undefined) : undefined;
  // Docker would create a missing folder.
  if (found === undefined) return fresh({ copied: [] });
  if (!found.isFile() && !found.isDirectory())
    throw new Error(`${source} is a socket or a device. Remove that mount in a copy of the file`);
  const writable = [...project.nodes, ...project.setup]
    .flatMap((other) => volumesOf(project, other))
    .filter((other) => !other.read_only);
  const written = writable.find(isSame);
  if (written === undefined) return { kind: 'read-only', source, target };
  if (found.isDirectory()) return fresh(await contentsOf(project, written, writable));
  if (found.size > 0 && project.keepFiles?.includes(target) !== true) requireNoOldData(source, target);
  return { kind: 'file', source, target };
}

function isDeclaredData({ dataFolders = [] }: ComposeProject, { target }: Mount): boolean {
  return dataFolders.some((folder) => isWithin(target, folder));
}

async function contentsOf(
  project: ComposeProject,
  mount: Mount,
  writable: readonly Mount[],
): Promise<Pick<FreshVolume, 'copied' | 'except'>> {
  const { source = '', target } = mount;
  const isData = (other: Mount): boolean =>
    isDeclaredData(project, other) ||
    isNamedLikeData(relative(dirname(project.file), other.source ?? other.target), other.target);
  const except = writable
    .filter(isData)
    .flatMap((other) => [other.source ?? '', hostPathOf(mount, other.target)])
    .filter((path) => path !== source && isWithin(path, source));
  const kept = (project.keepFiles ?? []).filter((path) => isWithin(path, target));
  if (kept.includes(target)) return { copied: 'all', except };
  if (project.keepFiles !== undefined)
    return { copied: kept.map((path) => hostPathOf(mount, path)).filter((path) => existsSync(path)) };
  const references = project.nodes.flatMap(({ model }) => referencesOf(model, target));
  // A data folder often belongs to the container's user.
  const entries = await entriesOf(
    source,
    (path) => !except.includes(dirname(path)),
    () => true,
  );
  return { copied: guessCopied({ source, target, isData: isData(mount), references }, entries), except };
}

function referencesOf(model: ServiceModel, defaultFolder: string): PathReference[] {
  const variables = Object.entries(model.environment).map(([name, value]) => `${name}=${value ?? ''}`);
  const words = [...(model.entrypoint ?? []), ...(model.command ?? []), ...variables].flatMap((word) =>
    word.split(/[\s='";]+/),
  );
  return words.map((word, at) => ({
    path: posix.resolve(model.working_dir ?? defaultFolder, word),
    label: words[at - 1] ?? '',
  }));
}

function grantedFile(
  { model }: ComposeProject,
  kind: 'configs' | 'secrets',
  { source, target: path = source, ...attributes }: ServiceModel['configs'][number],
): ServiceMount {
  const { file, environment = '', content = process.env[environment] } = model[kind][source] ?? {};
  const target = posix.resolve(kind === 'secrets' ? '/run/secrets' : '/', path);
  if (file !== undefined && !existsSync(file)) throw new Error(`${file} does not exist. Create it`);
  // Compose mounts a file too, and so ignores the attributes.
  if (file !== undefined) return { kind: 'read-only', source: file, target };
  if (content === undefined) throw new Error(`${kind}.${source} is external or unset. Give it a file`);
  return { kind: 'content', content: Buffer.from(content), target, ...attributes };
}
