/**
 * Writes the input files for end-to-end tests of grading: student submissions, a rubric, and a one-second
 * plan.
 */
import { chmod, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/**
 * @param folder the folder in which `class/`, `rubric.yaml` and `quiet.yaml` are created
 * @param manifests the manifest of each submission, by id
 */
export async function writeClass(
  folder: string,
  manifests: Readonly<Record<string, unknown>>,
  rubric: string,
  quiet = 'durationMs: 1000\nworkload: { name: registers, rate: 50, concurrency: 3, keys: 2 }\n',
): Promise<void> {
  // When grading as root, submissions run as dedicated users, who need access to their copies.
  await chmod(folder, 0o711);
  for (const [id, manifest] of Object.entries(manifests)) {
    await mkdir(join(folder, 'class', id), { recursive: true });
    await writeFile(join(folder, 'class', id, 'raft-lab.json'), JSON.stringify(manifest));
  }
  await writeFile(join(folder, 'rubric.yaml'), rubric);
  await writeFile(join(folder, 'quiet.yaml'), quiet);
}
