/** Decides which services of a Compose file are nodes, and which set up the cluster. No others are started. */
import { usage } from '../../support/lab-error.ts';
import { completed, type NamedService } from './model.ts';

const setupName =
  /(^|[-_.])(init|initiali[sz]er?|bootstrap(per)?|setup|join(er)?|configur(e|ator))($|[-_.\d])/i;
/** Fewer numbered services, such as `follower1` and `follower2`, are not a cluster by themselves. */
const clusterSizeMin = 3;

/** The user's choice. What is missing is inferred. */
export interface Selection {
  readonly services?: readonly string[] | undefined;
  readonly setup?: readonly string[] | undefined;
}

/** @throws LabError `usage` if a name is unknown, or the nodes are not obvious */
export function selectServices(
  all: readonly NamedService[],
  selection: Selection,
): Record<'nodes' | 'setup', NamedService[]> {
  const listed = [...(selection.services ?? []), ...(selection.setup ?? [])];
  const repeated = listed.find((name, at) => listed.indexOf(name) !== at);
  if (repeated !== undefined) throw usage(`The adapter lists the service ${repeated} twice. List it once.`);
  const find = (name: string): NamedService => {
    const found = all.find((service) => service.name === name);
    if (found !== undefined) return found;
    throw usage(
      `The Compose file has no service ${name}, only ${namesOf(all)}. If it has a profile, set COMPOSE_PROFILES.`,
    );
  };
  const isAwaitedBy = (services: readonly NamedService[], { name }: NamedService): boolean =>
    services.some(({ model }) => model.depends_on[name]?.condition === completed);
  const nodes =
    selection.services?.map(find) ??
    inferNodes(all.filter((service) => !listed.includes(service.name) && !isAwaitedBy(all, service)));
  const others = all.filter((service) => !nodes.includes(service));
  const setup = new Set(
    selection.setup?.map(find) ??
      others.filter(({ name, model }) => setupName.test(name) && model.ports.length === 0),
  );
  const started = new Set([...nodes, ...setup]);
  // The iteration also visits the services that it adds.
  for (const service of started)
    for (const other of others) if (isAwaitedBy([service], other)) started.add(other);
  return { nodes, setup: others.filter((service) => started.has(service)) };
}

function inferNodes(all: readonly NamedService[]): NamedService[] {
  const imageOf = ({ model }: NamedService): string => {
    const builder = all.find((other) => other.model.build !== undefined && other.model.image === model.image);
    return JSON.stringify(model.build ?? builder?.model.build ?? model.image);
  };
  const stemOf = ({ name }: NamedService): string => name.replaceAll(/\d+/g, '#');
  const alike = all.length === 1 ? [...all] : (largestGroup(all, imageOf) ?? largestGroup(all, stemOf) ?? []);
  const numbered = largestGroup(alike, stemOf) ?? [];
  if (alike.length > 0 && numbered.length < clusterSizeMin) return alike;
  // A client or a bootstrap job often has the nodes' image, but waits for them, and publishes nothing.
  const isClient = ({ model }: NamedService): boolean =>
    model.ports.length === 0 && numbered.some(({ name }) => name in model.depends_on);
  if (alike.length > 0 && alike.every((service) => numbered.includes(service) || isClient(service)))
    return numbered;
  throw usage(
    `It is not clear which services of the Compose file are Raft nodes. List them as "services" in the adapter. The file has ${namesOf(all)}.`,
  );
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

function namesOf(services: readonly NamedService[]): string {
  return services.map(({ name }) => name).join(', ') || 'none';
}
