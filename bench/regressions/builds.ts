/** Builds a store on a released version of its library. The working directory must be the repository's root. */
import { hash } from 'node:crypto';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parse, stringify } from 'yaml';
import { cache, pipPackage, type Install } from '../../examples/released/install.ts';
import { shellWord } from '../../lab/support/shell-word.ts';
import { installed, type Release } from '../stores/install.ts';
import { run } from '../support/session.ts';

/** Builds the store, and returns the lab's flags for it. It may write an adapter into the folder. */
export type Build = (folder: string) => string[];

const stores = join(import.meta.dirname, 'stores');

export const etcdAdapter = join(stores, 'etcd.ts');

export function server(adapter: string, install: Install): Build {
  return () => ['--adapter', adapter, '--cmd', shellWord(resolve(install().command))];
}

/** @param fields further fields of the YAML adapter */
export function hashicorp(version: string, fields: object = {}): Build {
  return (folder) => {
    const service = join(installed(resolve(cache), exampleService(version)), 'service');
    return [...adapterFlag('hashicorp.yaml', fields, folder), '--cmd', shellWord(service)];
  };
}

/** examples/own-api on this version of hashicorp/raft. */
function exampleService(version: string): Release {
  const files = ['go.mod', 'go.sum', 'main.go', 'api.go', 'operate.go', 'store.go']
    .map((file) => join('examples/own-api', file))
    .concat(join(stores, 'view.go'));
  const sources = files.map((file) => readFileSync(file, 'utf8')).join('\n');
  return {
    name: `own-api-${version}-${hash('sha256', sources).slice(0, 12)}`,
    remedy: 'Install Go 1.27 or newer.',
    install(folder) {
      const library = 'github.com/hashicorp/raft';
      for (const file of files) cpSync(file, join(folder, basename(file)));
      // A requirement would not do, because the log store requires a later version.
      run('go', ['mod', 'edit', '-C', folder, `-replace=${library}=${library}@${version}`]);
      run('go', ['build', '-C', folder, '-mod=mod', '-o', 'service', '.']);
    },
  };
}

/** @param fields further fields of the YAML adapter */
export function pysyncobj(version: string, fields: object = {}): Build {
  return (folder) => [
    ...adapterFlag('pysyncobj.yaml', fields, folder),
    ...['--cmd', `python3 ${shellWord(resolve('examples/released/pysyncobj/node.py'))}`],
    ...['--env', `PYTHONPATH=${resolve(pipPackage(`pysyncobj==${version}`))}`],
  ];
}

function adapterFlag(name: string, fields: object, folder: string): string[] {
  const common = parse(readFileSync(join(stores, name), 'utf8')) as object;
  const file = join(folder, name);
  writeFileSync(file, stringify({ ...common, ...fields }));
  return ['--adapter', file];
}
