/** `node main.ts FOLDER` writes the playground page to FOLDER. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { brotliCompressSync } from 'node:zlib';
import { playgroundPage } from './build-page.ts';

const [, , folder = 'docs'] = process.argv;
const page = await playgroundPage();
const file = join(folder, 'playground.html');
await mkdir(folder, { recursive: true });
await writeFile(file, page);
const packedKb = Math.round(brotliCompressSync(page).length / 1_000);
process.stdout.write(`${file}, ${packedKb} kB compressed. Open it in a browser; it works offline.\n`);
