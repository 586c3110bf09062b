/** Decides which services of a Compose file are nodes, and which set up the cluster. No others are started. */
import type { ComposeChoices } from '../../cluster/node-spec.ts';
import { usage } from '../../support/lab-error.ts';
import { inferNodes, isSetupJob, whyLikeNode } from './infer-nodes.ts';
import { completed, type ComposeModel, type NamedService } from './model.ts';

const namesShownMax = 20;

/** @throws LabError `usage` if a name is unknown, or the choice is not obvious */
export function selectServices(
  project: ComposeModel,
  all: readonly NamedService[],
  { services, setup: jobs, ignoredServices: ignored = [] }: ComposeChoices,
): Record<'nodes' | 'setup', NamedService[]> {
  const listed = [...(services ?? []), ...(jobs ?? []), ...ignored];
  const repeated = listed.find((name, at) => listed.indexOf(name) !== at);
  if (repeated !== undefined) throw usage(`The adapter lists the service ${repeated} twice. List it once.`);
  const find = (name: string): NamedService => {
    const found = all.find((service) => service.name === name);
    if (found !== undefined) return found;
    throw usage(
      `The Compose file has no service ${name}, only ${namesOf(all)}. If it has a profile, set COMPOSE_PROFILES.`,
    );
  };
  listed.forEach(find);
  const isAwaitedBy = (waiting: readonly NamedService[], { name }: NamedService): boolean =>
    waiting.some(({ model }) => model.depends_on[name]?.condition === completed);
  const candidates = all.filter((service) => !listed.includes(service.name) && !isAwaitedBy(all, service));
  const nodes = services?.map(find) ?? obviousNodes(project, candidates);
  const others = all.filter((service) => !nodes.includes(service) && !ignored.includes(service.name));
  const started = new Set([...nodes, ...(jobs?.map(find) ?? others.filter(isSetupJob))]);
  // The iteration also visits the services that it adds.
  for (const service of started)
    for (const other of others) if (isAwaitedBy([service], other)) started.add(other);
  for (const { name } of others.filter((other) => !started.has(other))) {
    const dependent = [...started].find(({ model }) => model.depends_on[name]?.required === true);
    if (dependent !== undefined)
      throw usage(
        `The service ${dependent.name} depends on ${name}, but the lab starts only nodes and setup services. In the adapter, list ${name} in "services" or "setupServices". If the cluster works without it, add: ignoredServices: [${[...ignored, name].join(', ')}]`,
      );
  }
  return { nodes, setup: others.filter((service) => started.has(service)) };
}

function obviousNodes(project: ComposeModel, all: readonly NamedService[]): NamedService[] {
  const nodes = inferNodes(project, all);
  const doubt = all
    .filter((service) => !nodes.includes(service))
    .map(whyLikeNode(nodes, all))
    .find((reason) => reason !== undefined);
  if (nodes.length > 0 && doubt === undefined) return nodes;
  const detail = nodes.length === 0 ? '' : `: ${namesOf(nodes)} are alike, but ${doubt}`;
  throw usage(
    `It is not clear which services of the Compose file are Raft nodes${detail}. List them as "services" in the adapter. The file has ${namesOf(all)}.`,
  );
}

function namesOf(services: readonly NamedService[]): string {
  const names = services.slice(0, namesShownMax).map(({ name }) => name);
  return `${names.join(', ') || 'none'}${services.length > names.length ? ', …' : ''}`;
}
