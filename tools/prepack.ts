/**
 * Stops `npm pack` if the tarball would have a file that is not the lab's own, such as a student's solution in an
 * instructor's clone. npm packs whatever matches the manifest's `files`.
 */
import { execFileSync } from 'node:child_process';
import { labRoot } from '../lab/support/lab-root.ts';
import { ownFiles } from '../lab/support/own-files.ts';

const listing = execFileSync('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], {
  cwd: labRoot,
  encoding: 'utf8',
  maxBuffer: 2 ** 26,
});
// npm 11 prints an array of packages, and npm 12 an object.
const packages = Object.values(JSON.parse(listing) as Record<string, { files: { path: string }[] }>);
const own = new Set(ownFiles(labRoot));
const foreign = packages
  .flatMap(({ files }) => files.map(({ path }) => path))
  .filter((path) => !own.has(path) && !path.startsWith('dist/'));
if (foreign.length > 0) {
  console.error(`npm pack would include files that git does not track:\n  ${foreign.join('\n  ')}`);
  console.error('Run "make pack", which leaves them out, or move them out of the clone.');
  process.exitCode = 1;
}
