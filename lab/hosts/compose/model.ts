/** The parts of a Compose file that the lab uses, in the long syntax that `docker compose config` prints. */
import { posix } from 'node:path';
import * as z from 'zod';

/** Compose prints each dollar sign twice, so that its output can be read again. */
const text = z.string().transform((value) => value.replaceAll('$$', '$'));
const words = z.array(text);
const named = <Value extends z.ZodType>(value: Value) => z.record(z.string(), value).prefault({});

const mount = z.object({
  type: z.string(),
  source: text.optional(),
  target: text.transform((path) => posix.resolve('/', path)),
  read_only: z.boolean().default(false),
  volume: z.object({ subpath: text.optional() }).optional(),
});
const fileGrants = z
  .array(
    z.object({
      source: z.string(),
      target: text.optional(),
      uid: z.coerce.number().default(0),
      gid: z.coerce.number().default(0),
      mode: z.union([z.number(), z.string().transform((octal) => Number.parseInt(octal, 8))]).default(0o444),
    }),
  )
  .default([]);
const fileSource = z.object({ file: text, content: text, environment: text }).partial();

const service = z.looseObject({
  image: text.optional(),
  /** Only ever passed back to Compose. */
  build: z.looseObject({}).optional(),
  platform: z.string().optional(),
  entrypoint: words.nullish(),
  command: words.nullish(),
  environment: named(text.nullable()),
  user: text.optional(),
  group_add: z.array(z.coerce.string()).default([]),
  working_dir: text.optional(),
  init: z.boolean().default(false),
  stdin_open: z.boolean().default(false),
  cap_add: words.default([]),
  cap_drop: words.default([]),
  security_opt: words.default([]),
  shm_size: z.coerce.number().optional(),
  ulimits: named(
    z.union([z.number(), z.object({ soft: z.number().default(0), hard: z.number().default(0) })]),
  ),
  hostname: text.optional(),
  domainname: text.optional(),
  container_name: text.optional(),
  network_mode: z.string().optional(),
  networks: named(z.object({ aliases: words.default([]), ipv4_address: z.ipv4().optional() }).nullable()),
  links: words.default([]),
  extra_hosts: z
    .union([
      words,
      z.record(z.string(), text).transform((hosts) => Object.entries(hosts).map((host) => host.join('='))),
    ])
    .default([]),
  ports: z.array(z.unknown()).default([]),
  volumes: z.array(mount).default([]),
  tmpfs: words.default([]),
  configs: fileGrants,
  secrets: fileGrants,
  depends_on: named(z.object({ condition: z.string(), required: z.boolean().default(true) })),
  healthcheck: z.object({ test: words.optional() }).optional(),
  restart: z.string().optional(),
  scale: z.number().optional(),
  deploy: z
    .object({ replicas: z.number(), restart_policy: z.object({ condition: z.string().default('any') }) })
    .partial()
    .optional(),
});

export const modelSchema = z.object({
  name: z.string(),
  services: named(service),
  networks: named(z.object({ name: z.string().optional() }).nullable()),
  configs: named(fileSource),
  secrets: named(fileSource),
});

export type ComposeModel = z.output<typeof modelSchema>;
export type ServiceModel = z.output<typeof service>;

export interface NamedService {
  readonly name: string;
  readonly model: ServiceModel;
}

/** Returns the service whose `build` makes the image of `model`. One service may build the image that others name. */
export function builderOf(project: ComposeModel, model: ServiceModel): ServiceModel | undefined {
  if (model.build !== undefined) return model;
  const untagged = (image = ''): string => image.replace(/:latest$/, '');
  return Object.entries(project.services).find(
    ([name, { image, build }]) =>
      build !== undefined && untagged(image ?? `${project.name}-${name}`) === untagged(model.image),
  )?.[1];
}

export function staticIpsOf({ networks }: ServiceModel): string[] {
  return Object.values(networks).flatMap((network) => network?.ipv4_address ?? []);
}

/** The condition of `depends_on` that waits for a one-shot service. */
export const completed = 'service_completed_successfully';
