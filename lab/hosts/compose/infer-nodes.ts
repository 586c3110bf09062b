/** Guesses the nodes of a Compose file. A wrong guess could fail a correct store, so any doubt rejects it. */
import { readFileSync, statSync } from 'node:fs';
import { builderOf, staticIpsOf, type ComposeModel, type NamedService } from './model.ts';

const withWord = (words: string): RegExp => new RegExp(`(^|[-_.])(${words})($|[-_.\\d])`, 'i');
const jobWords = 'init|initiali[sz]er?|setup|configur(e|ator)';
const setupName = withWord(`${jobWords}|bootstrap(per)?|join(er)?`);
/** Unlike `bootstrap` and `joiner`, these words never name a node. */
const helperName = withWord(
  `${jobWords}|clients?|cli|ctl|admin|test(s|er)?|bench(mark)?|load(gen)?|ui|web|frontend|dashboard|proxy|gateway|lb|monitor|exporter`,
);
/** Fewer numbered services, such as `follower1` and `follower2`, are not a cluster by themselves. */
const clusterSizeMin = 3;
const settingsBytesMax = 2 ** 16;

export function isSetupJob({ name, model }: NamedService): boolean {
  return setupName.test(name) && model.ports.length === 0;
}

/** Returns no services if no group stands out. */
export function inferNodes(project: ComposeModel, all: readonly NamedService[]): NamedService[] {
  if (all.length === 1) return [...all];
  const imageOf = ({ model }: NamedService): string =>
    JSON.stringify(builderOf(project, model)?.build ?? model.image);
  const alike = largestGroup(all, imageOf) ?? largestGroup(all, stemOf) ?? [];
  const numbered = largestGroup(alike, stemOf) ?? [];
  // A client or a bootstrap job often has the nodes' image, but waits for them, and publishes nothing.
  const isClient = (service: NamedService): boolean => {
    const awaited = alike.filter(({ name }) => name in service.model.depends_on);
    const isLateJob = isSetupJob(service) && awaited.length >= clusterSizeMin;
    return (
      service.model.ports.length === 0 && awaited.length > 0 && (isLateJob || helperName.test(service.name))
    );
  };
  const nodes = alike.filter((service) => numbered.includes(service) || !isClient(service));
  if (nodes.length < all.length && numbered.some(({ name }) => helperName.test(name))) return [];
  if (nodes.length === numbered.length) return nodes;
  const isUniform =
    new Set(nodes.map(programOf)).size === 1 && !nodes.some(({ name }) => helperName.test(name));
  return numbered.length < clusterSizeMin && isUniform ? nodes : [];
}

/** Returns a function that says why another service may belong to the cluster of `nodes`, if it may. */
export function whyLikeNode(
  nodes: readonly NamedService[],
  all: readonly NamedService[],
): (other: NamedService) => string | undefined {
  const mentioned = wordsIn(nodes);
  const groups = Map.groupBy(all, stemOf);
  return (other) => {
    const { name, model } = other;
    if (isAmong(other, mentioned)) return `their settings name ${name}`;
    if (helperName.test(name) || isSetupJob(other)) return undefined;
    const group = groups.get(stemOf(other)) ?? [];
    if (group.length > 1) return `${name} is numbered like a node`;
    const traits = {
      image: ({ model: { image = '' } }: NamedService) => image.replace(/[:@][^/]*$/, ''),
      program: programOf,
      variables: (service: NamedService) => Object.keys(service.model.environment).toSorted().join(),
    };
    for (const [trait, of] of Object.entries(traits))
      if (of(other) !== '' && nodes.some((node) => of(node) === of(other)))
        return `${name} has their ${trait}`;
    const words = wordsIn([other]);
    return model.build !== undefined && nodes.some((node) => isAmong(node, words))
      ? `${name} may join them`
      : undefined;
  };
}

/** `kv1`, `kv-2` and `kv-a` are numbered. */
function stemOf({ name }: NamedService): string {
  return name.replaceAll(/\d+|(?<=[-_.])[a-z]$|(?<=[a-z])[A-Z]$/g, '#');
}

/** Returns a program and its script or subcommand, such as `python server.py`. */
function programOf({ name, model }: NamedService): string {
  const words = [...(model.entrypoint ?? []), ...(model.command ?? [])].slice(0, 2).join(' ');
  return words
    .replace(/(^| )-.*/s, '')
    .replaceAll(/[\w-]+/g, (word) => (word === name ? '#' : word))
    .replaceAll(/\d+/g, '#');
}

/** Returns everything that may be a host in the services' commands, variables and mounted files. */
function wordsIn(services: readonly NamedService[]): Set<string> {
  const texts = services.flatMap(({ model }) => [
    ...(model.entrypoint ?? []),
    ...(model.command ?? []),
    ...Object.values(model.environment),
    ...model.volumes.map(({ type, source = '' }) => (type === 'bind' ? smallFile(source) : '')),
  ]);
  // A word after a single slash is part of a path.
  return new Set(texts.join(' ').match(/(?<![\w.-]|(^|[^/])\/)[\w.-]+/g));
}

function smallFile(path: string): string {
  try {
    const found = statSync(path);
    return found.isFile() && found.size <= settingsBytesMax ? readFileSync(path, 'utf8') : '';
  } catch {
    return '';
  }
}

function isAmong({ name, model }: NamedService, words: ReadonlySet<string>): boolean {
  const aliases = Object.values(model.networks).flatMap((network) => network?.aliases ?? []);
  const hosts = [name, model.hostname, model.container_name, ...aliases, ...staticIpsOf(model)];
  return hosts.some((host) => host !== undefined && words.has(host));
}

/** Returns undefined if there is a tie. */
function largestGroup(
  all: readonly NamedService[],
  keyOf: (service: NamedService) => string,
): NamedService[] | undefined {
  const [first, second] = [...Map.groupBy(all, keyOf).values()].toSorted(
    (one, other) => other.length - one.length,
  );
  return first?.length === second?.length ? undefined : first;
}
