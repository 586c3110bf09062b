/** Reads a Compose file: which services run, and under which names and addresses. It needs no container engine. */
import { readFile } from 'node:fs/promises';
import { parseDocument } from 'yaml';
import * as z from 'zod';
import { messageOf, usage } from '../../support/lab-error.ts';
import { parseJson } from '../../support/parse-json.ts';
import { runCompose } from './compose-cli.ts';
import { modelSchema, type ComposeModel, type NamedService, type ServiceModel } from './model.ts';
import { selectServices, type Selection } from './select-services.ts';

const readTimeoutMs = 60_000;
/** These would reach outside the service's container, or run commands that the lab does not run. */
const unsupportedKeys = [
  'privileged',
  'devices',
  'pid',
  'volumes_from',
  'external_links',
  'use_api_socket',
  'post_start',
  'pre_stop',
  'provider',
];

export interface ComposeNode extends NamedService {
  /** Every name by which the other services reach this one. */
  readonly hostNames: readonly string[];
  readonly staticIp: string | undefined;
}

export interface ComposeProject {
  readonly file: string;
  readonly model: ComposeModel;
  /** The services of n1, n2 and so on. */
  readonly nodes: readonly ComposeNode[];
  /** The one-shot services that set up the cluster. */
  readonly setup: readonly NamedService[];
}

/** @throws LabError `usage` if the file is invalid or unsupported, and `environment` if Compose is missing */
export async function readCompose(program: Selection & { readonly file: string }): Promise<ComposeProject> {
  const { file } = program;
  const text = await readFile(file, 'utf8').catch((error: unknown) => {
    throw usage(`Cannot read the Compose file ${file}: ${messageOf(error)}. Check its path.`);
  });
  const call = { purpose: `read ${file}`, timeoutMs: readTimeoutMs };
  const parsed = modelSchema.safeParse(
    parseJson(await runCompose(['--file', file, 'config', '--format', 'json'], call)),
  );
  if (!parsed.success)
    throw usage(`The lab does not understand this part of ${file}:\n${z.prettifyError(parsed.error)}`);
  return projectOf(file, parsed.data, program, serviceOrderIn(text));
}

/** @param order the services that come first */
export function projectOf(
  file: string,
  model: ComposeModel,
  selection: Selection,
  order: readonly string[] = [],
): ComposeProject {
  const rankOf = ({ name }: NamedService): number =>
    order.includes(name) ? order.indexOf(name) : order.length;
  const all = Object.entries(model.services)
    .map(([name, service]) => ({ name, model: service }))
    .toSorted((one, other) => rankOf(one) - rankOf(other));
  const { nodes, setup } = selectServices(all, selection);
  for (const service of [...nodes, ...setup]) {
    const problem = whyUnsupported(service.model);
    if (problem !== undefined)
      throw usage(`The service ${service.name} of ${file} ${problem} (docs/compose.md).`);
  }
  const addressed = nodes.map((node) => ({
    ...node,
    hostNames: hostNamesOf(model, node),
    staticIp: staticIpsOf(node.model)[0],
  }));
  const shared = addressed
    .flatMap(({ staticIp }) => staticIp ?? [])
    .find((ip, at, ips) => ips.indexOf(ip) !== at);
  if (shared !== undefined)
    throw usage(`Two services of ${file} have the address ${shared}. Give each its own.`);
  return { file, model, nodes: addressed, setup };
}

/** Compose sorts the services by name, but the first one in the file is usually the one that the others join. */
function serviceOrderIn(text: string): string[] {
  const services = parseDocument(text).get('services') as { items?: { key: unknown }[] } | undefined;
  return services?.items?.map(({ key }) => String(key)) ?? [];
}

function whyUnsupported(service: ServiceModel): string | undefined {
  const key = unsupportedKeys.find((name) => Boolean(service[name]));
  if (key !== undefined)
    return `uses "${key}", which the lab does not support. Remove it in a copy of the file`;
  if ((service.deploy?.replicas ?? service.scale ?? 1) !== 1)
    return 'has replicas. Give each node its own service';
  if (/^(host$|service:|container:)/.test(service.network_mode ?? ''))
    return 'has no network of its own. Remove "network_mode" in a copy of the file, or run the nodes as processes';
  if (staticIpsOf(service).length > 1)
    return 'has several static addresses, but a node has only one. Use a single network';
  const mount = service.volumes.find(
    ({ type, volume }) => !['bind', 'volume', 'tmpfs'].includes(type) || volume?.subpath !== undefined,
  );
  return mount && `has an unsupported mount at ${mount.target}. Use a whole volume, a bind mount or a tmpfs`;
}

function staticIpsOf({ networks }: ServiceModel): string[] {
  return Object.values(networks).flatMap((network) => network?.ipv4_address ?? []);
}

function hostNamesOf(project: ComposeModel, { name, model }: NamedService): string[] {
  const { hostname = name, domainname, container_name: container = `${project.name}-${name}-1` } = model;
  const links = Object.values(project.services).flatMap((service) =>
    service.links.map((link) => link.split(':')),
  );
  const names = [
    hostname,
    name,
    container,
    ...(domainname === undefined ? [] : [`${hostname}.${domainname}`]),
    ...Object.values(model.networks).flatMap((network) => network?.aliases ?? []),
    ...links.flatMap(([target, alias = name]) => (target === name ? [alias] : [])),
  ];
  // Docker's DNS also accepts the network's name as a domain.
  const domains = Object.keys(model.networks).flatMap((network) => project.networks[network]?.name ?? []);
  return [...new Set([...names, ...domains.flatMap((domain) => names.map((host) => `${host}.${domain}`))])];
}
