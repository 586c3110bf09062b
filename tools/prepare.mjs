/**
 * Builds the lab while npm installs it from git into another project. npm also runs this script after it has installed
 * the clone's own dependencies, where nothing needs a build, and after the script `prepack`, which has built the lab.
 */
import { realpathSync } from 'node:fs';

const project = process.env.npm_config_local_prefix;
if (project === undefined || realpathSync(project) !== realpathSync(new URL('..', import.meta.url)))
  await import('./build.mjs');
