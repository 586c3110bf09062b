/** Pulls or builds the images of Compose services. A build gets a tag of the lab, so the user's tags never move. */
import { hash } from 'node:crypto';
import type Docker from 'dockerode';
import { runCompose } from '../../compose/compose-cli.ts';
import { builderOf, type NamedService } from '../../compose/model.ts';
import type { ComposeProject } from '../../compose/read-compose.ts';
import { requireImage, type ShowLine } from '../images/pull-image.ts';

/** Only ends a hang. It must exceed compiling a user's whole store without a cache. */
const buildTimeoutMs = 30 * 60_000;

/** Returns a function that prepares a service's image, and resolves with its name. Equal builds run once. */
export function serviceImages(
  engine: Docker,
  { model: project }: ComposeProject,
  progress: ShowLine,
  signal?: AbortSignal,
): (service: NamedService) => Promise<string> {
  const built = new Set<string>();
  return async ({ name, model }) => {
    const { build, platform = model.platform, image = '' } = builderOf(project, model) ?? model;
    if (build === undefined) {
      await requireImage(engine, image, progress, platform);
      return image;
    }
    const recipe = { platform, build: { ...build, tags: undefined, cache_to: undefined, pull: undefined } };
    const tag = `raft-lab/compose:${hash('sha256', JSON.stringify(recipe)).slice(0, 12)}`;
    if (built.has(tag)) return tag;
    progress(`building the service ${name} as ${tag}`);
    const secrets = build.secrets === undefined ? undefined : project.secrets;
    await runCompose(['--project-name', 'raft-lab', '--file', '-', 'build'], {
      input: JSON.stringify({ services: { [name]: { ...recipe, image: tag } }, secrets }),
      purpose: `build the service ${name}`,
      timeoutMs: buildTimeoutMs,
      signal,
    });
    built.add(tag);
    return tag;
  };
}
