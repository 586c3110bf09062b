/** Reads a Compose file: which services run, and under which names and addresses. It needs no container engine. */
import { existsSync } from 'node:fs';
import { dirname, posix, resolve } from 'node:path';
import { parseDocument, visit, type Document } from 'yaml';
import * as z from 'zod';
import type { ComposeChoices } from '../../cluster/node-spec.ts';
import { explainYamlError } from '../../formats/plan/yaml-errors.ts';
import { FileError } from '../../support/file-error.ts';
import { LabError, usage } from '../../support/lab-error.ts';
import { parseJson } from '../../support/parse-json.ts';
import { readText } from '../../support/read-text.ts';
import { runCompose } from './compose-cli.ts';
import {
  modelSchema,
  staticIpsOf,
  type ComposeModel,
  type NamedService,
  type ServiceModel,
} from './model.ts';
import { selectServices } from './select-services.ts';
import { rememberComposeSecrets } from './compose-secrets.ts';

/** Only ends a hang. It must exceed the time in which Compose starts and resolves a file. */
const readTimeoutMs = 60_000;
const mebibytesMax = 1;
/** Compose needs quadratic time for the keys of a mapping. */
const keysMax = 5_000;
const servicesMax = 200;
const ignoredKeys = ['sysctls', 'read_only', 'dns', 'ipc', 'mem_limit', 'cpus', 'runtime', 'userns_mode'];
/** The keys that would reach outside the service's container, or run commands that the lab does not run. */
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

export interface ComposeProject extends Pick<ComposeChoices, 'dataFolders' | 'keepFiles'> {
  readonly file: string;
  readonly model: ComposeModel;
  /** The services of n1, n2 and so on. */
  readonly nodes: readonly ComposeNode[];
  /** The one-shot services that set up the cluster. */
  readonly setup: readonly NamedService[];
  readonly warnings: readonly string[];
}

/** @throws LabError `usage` if the file is invalid or unsupported, and `environment` if Compose is missing */
export async function readCompose(
  program: ComposeChoices & { readonly file: string },
): Promise<ComposeProject> {
  const { file } = program;
  const text = await readText(file, 'the Compose file', mebibytesMax);
  const document = documentOf(text, file);
  const warnings: string[] = [];
  const onWarning = (warning: string): void => void warnings.push(`Docker Compose: ${warning}`);
  const call = { purpose: `read ${file}`, timeoutMs: readTimeoutMs, onWarning };
  const json = await runCompose(['--file', file, 'config', '--format', 'json'], call).catch(
    (error: unknown) => {
      // Compose decides, because its parser accepts more than ours.
      const [syntax] = document.errors;
      if (syntax === undefined || !(error instanceof LabError) || error.code !== 'usage') throw error;
      throw new FileError(file, [explainYamlError(text, syntax)], error.message);
    },
  );
  const parsed = modelSchema.safeParse(parseJson(json));
  if (!parsed.success)
    throw usage(`The lab does not understand this part of ${file}:\n${z.prettifyError(parsed.error)}`);
  await rememberComposeSecrets(parsed.data);
  const project = projectOf(file, parsed.data, program, serviceOrderIn(document));
  for (const { model } of [...project.nodes, ...project.setup])
    model.security_opt = await Promise.all(model.security_opt.map((option) => withProfile(option, file)));
  const overrides = ['yaml', 'yml'].map((type) => `${file.replace(/\.ya?ml$/, '')}.override.${type}`);
  for (const override of overrides.filter((path) => existsSync(path)))
    warnings.push(`${override} is not read. To include it, test the output of: docker compose config`);
  return { ...project, warnings: [...warnings, ...project.warnings] };
}

function documentOf(text: string, file: string): Document {
  const document = parseDocument(text, { uniqueKeys: false, prettyErrors: false });
  let keys = 0;
  visit(document, { Pair: () => void (keys += 1) });
  requireAtMost(keysMax, keys, 'keys', file);
  return document;
}

function requireAtMost(limit: number, count: number, what: string, file: string): void {
  if (count > limit)
    throw usage(
      `${file} has ${count} ${what}, but the limit is ${limit}. Test a copy with only the cluster's services.`,
    );
}

/** The engine takes a seccomp profile itself, not its path. */
async function withProfile(option: string, file: string): Promise<string> {
  const path = /^seccomp[=:](?!unconfined$|builtin$)(.+)/.exec(option)?.[1];
  if (path === undefined) return option;
  return `seccomp=${await readText(resolve(dirname(file), path), 'the seccomp profile', mebibytesMax)}`;
}

/** @param order the services that come first */
export function projectOf(
  file: string,
  model: ComposeModel,
  choices: ComposeChoices,
  order: readonly string[] = [],
): ComposeProject {
  requireAtMost(servicesMax, Object.keys(model.services).length, 'services', file);
  const rankOf = ({ name }: NamedService): number =>
    order.includes(name) ? order.indexOf(name) : order.length;
  const all = Object.entries(model.services)
    .map(([name, service]) => ({ name, model: service }))
    .toSorted((one, other) => rankOf(one) - rankOf(other));
  const { nodes, setup } = selectServices(model, all, choices);
  for (const service of [...nodes, ...setup]) {
    const problem = whyUnsupported(service.model);
    if (problem !== undefined)
      throw usage(`The service ${service.name} of ${file} ${problem} (docs/test/compose.md).`);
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
  const ignored = ignoredKeys.filter((key) => nodes.some((node) => Boolean(node.model[key])));
  return {
    file,
    model,
    nodes: addressed,
    setup,
    dataFolders: containerPaths(choices, 'dataFolders'),
    keepFiles: containerPaths(choices, 'keepFiles'),
    warnings: ignored.length === 0 ? [] : [`the lab ignores these settings: ${ignored.join(', ')}`],
  };
}

function containerPaths(choices: ComposeChoices, field: 'dataFolders' | 'keepFiles'): string[] | undefined {
  const paths = choices[field]?.map((path) => {
    if (/^\/[^:{}]*$/.test(path) && posix.resolve(path) !== '/') return posix.resolve(path);
    throw usage(
      `The adapter's "${field}" lists ${path}. Give a path in the container, such as /data, without placeholders.`,
    );
  });
  return paths && [...new Set(paths)];
}

/** Compose sorts the services by name, but the first one in the file is usually the one that the others join. */
function serviceOrderIn(document: Document): string[] {
  const services = document.get('services') as { items?: { key: unknown }[] } | undefined;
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
