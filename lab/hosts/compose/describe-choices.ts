/** The lines that tell the user how the lab runs a Compose file, and which field of the adapter changes that. */
import { dirname, relative } from 'node:path';
import { dataVolumesOf, volumeMountsOf, type MountedService } from './data-volumes.ts';
import type { ComposeProject } from './read-compose.ts';

const namesShownMax = 15;

export function describeServices({ model, nodes, setup, warnings }: ComposeProject): string[] {
  const started = [...nodes, ...setup].map(({ name }) => name);
  const choice = lineOf('services, setupServices', {
    nodes: nodes.map(({ name }, at) => `${name} (n${at + 1})`),
    setup: setup.map(({ name }) => name),
    'not started': Object.keys(model.services).filter((name) => !started.includes(name)),
  });
  return [...warnings.slice(0, namesShownMax).map((warning) => `warning: ${warning}`), ...choice];
}

export function describeStorage(
  { file, dataFolders }: ComposeProject,
  nodes: readonly MountedService[],
  setup: readonly MountedService[],
): string[] {
  const volumes = [...nodes, ...setup].flatMap(volumeMountsOf).map(({ volume }) => volume);
  const short = (path: string): string => relative(dirname(file), path) || '.';
  const data = nodes.map((node) => dataVolumesOf(node, nodes, dataFolders).map(({ target }) => target));
  return [
    ...lineOf('keepFiles', {
      'folders that start empty': volumes
        .flatMap(({ folder = [], copied }) => (copied === 'all' ? [] : folder))
        .map(short),
      'copied, and assumed to hold no old data': volumes
        .flatMap(({ folder = [], copied }) => (copied === 'all' ? folder : copied))
        .map(short),
    }),
    ...lineOf('dataFolders', {
      'folders for power cuts': data.every(({ length }) => length > 0) ? data.flat() : ['none'],
    }),
  ];
}

function lineOf(fields: string, groups: Record<string, readonly string[]>): string[] {
  const parts = Object.entries(groups).flatMap(([role, all]) => {
    const names = [...new Set(all)];
    const rest = names.length > namesShownMax ? ` and ${names.length - namesShownMax} more` : '';
    return names.length === 0 ? [] : [`${role}: ${names.slice(0, namesShownMax).join(', ')}${rest}`];
  });
  return parts.length === 0 ? [] : [`${parts.join('; ')} (adapter: ${fields})`];
}
