/** Runs a default `verify` on four nodes with their own messages, and on their mistakes. README.md has the options. */
import { cpSync, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { hasFailed, runLab } from '../regressions/measure.ts';
import { markdownTable } from '../support/markdown-table.ts';
import { home, refuse, run } from '../support/session.ts';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    out: { type: 'string', default: join(home, 'store/own-messages') },
    lab: { type: 'string', default: home },
    'class-only': { type: 'boolean', default: false },
  },
});
const [out, lab] = [resolve(options.out), resolve(options.lab, 'raft-lab')];
if (!existsSync(lab)) refuse(`--lab must be a checkout of Raft Lab, but ${lab} does not exist.`);

const patchOf = (mistake: string): string => join(import.meta.dirname, 'mistakes', `${mistake}.patch`);
const languageOf = (name: string): string => name.replace(/-\d+$/, '');
const mistakes = readdirSync(join(import.meta.dirname, 'mistakes')).map((file) => basename(file, '.patch'));
const all = [...new Set(mistakes.map(languageOf)), ...mistakes];
const unknown = positionals.find((name) => !all.includes(name));
if (unknown !== undefined) refuse(`There is no node ${unknown}. The nodes are ${all.join(', ')}.`);

/** Returns a folder with the node's source. */
function writeNode(name: string): string {
  const folder = join(out, 'class', name);
  rmSync(folder, { recursive: true, force: true });
  cpSync(join(import.meta.dirname, languageOf(name)), folder, { recursive: true });
  if (mistakes.includes(name))
    run('patch', ['--directory', folder, '--strip', '1', '--input', patchOf(name)]);
  return folder;
}

function verify(name: string): readonly string[] {
  const command = runLab(join(out, name), [lab, 'verify', writeNode(name), '--no-shrink']);
  const failedStage = /^✗ (\S+)/m.exec(command.stdout)?.[1];
  const verdict = hasFailed(command) ? `fails in ${failedStage}` : `exit code ${command.exitCode}`;
  const [mistake = ''] = mistakes.includes(name) ? readFileSync(patchOf(name), 'utf8').split('\n') : ['none'];
  const row = [
    name,
    mistake,
    command.exitCode === 0 ? 'passes' : verdict,
    `${Math.round(command.seconds)} s`,
  ];
  console.error(`${name}: ${row.slice(2).join(', ')}`);
  return row;
}

const chosen = positionals.length === 0 ? all : positionals;
if (options['class-only']) {
  chosen.forEach(writeNode);
  console.log(`Wrote ${join(out, 'class')}`);
} else console.log(markdownTable(['node', 'mistake', 'verdict', 'time'], chosen.map(verify)).join('\n'));
