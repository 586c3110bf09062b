// Creates the test submissions that Git cannot store, such as file names that are not UTF-8.
// Usage: node create-odd-folders.mjs CLASS, where CLASS is the folder that holds the submissions.
import { execFileSync } from 'node:child_process';
import { closeSync, ftruncateSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const [directory] = process.argv.slice(2);
if (directory === undefined) {
  console.error('usage: node create-odd-folders.mjs CLASS');
  process.exit(64);
}

const latin1 = (path) => Buffer.from(path, 'latin1');
const create = (id, name) => {
  mkdirSync(join(directory, id));
  if (name !== undefined)
    writeFileSync(join(directory, id, 'raft-lab.json'), JSON.stringify({ name, reference: true }));
  return join(directory, id);
};

writeFileSync(latin1(`${create('odd-file-name', 'Odd file name')}/caf\xe9.txt`), '');
create(`odd "folder" #1? 100% <é>`, 'Odd folder name');
mkdirSync(latin1(`${directory}/odd-jos\xe9`));
execFileSync('mkfifo', [join(create('odd-pipe'), 'raft-lab.json')]);
const file = openSync(join(create('odd-size', 'Odd size'), 'core'), 'w');
ftruncateSync(file, 3 * 2 ** 30);
closeSync(file);
