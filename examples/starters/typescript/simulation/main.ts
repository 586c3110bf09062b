/** Runs your Raft in the lab's virtual time: reads events from standard input, and writes their effects. */
import { Console } from 'node:console';
import { readFileSync, readSync, writeFileSync } from 'node:fs';
import { createRequire, registerHooks, stripTypeScriptTypes } from 'node:module';
import { Writable } from 'node:stream';
import { type NodeEvent, SimulatedNode, type StartEvent } from './node.ts';

/** What comes before this character in the output is an ordinary print. */
const RESPONSE_MARK = '\x1e';
const project = new URL('..', import.meta.url).href;
const scripts = new Map<string, string>();
const { cache } = createRequire(import.meta.url);
let node: SimulatedNode | undefined;
let traced = new Map<string, string>();
let starts = 0;

// Node's own streams may buffer, which would put a print after the response.
const output = new Writable({
  write(chunk: Buffer, _encoding, done) {
    writeFileSync(1, chunk);
    done();
  },
});
for (const name of ['stdout', 'stderr']) Object.defineProperty(process, name, { value: output });
globalThis.console = new Console(output);
// To find an endless loop, the lab sends SIGQUIT and then SIGINT. Node prints its stack only for the second.
process.on('SIGQUIT', () => undefined);
Error.stackTraceLimit = 20;

// Each start loads your files again, under a URL that ends in its number, so that they remember nothing.
registerHooks({
  resolve(specifier, context, next) {
    const resolved = next(specifier, context);
    const isOwn = resolved.url.startsWith(project) && !resolved.url.includes('/node_modules/');
    return isOwn ? { ...resolved, url: `${resolved.url}?${starts}` } : resolved;
  },
  load(url, context, next) {
    const [, file] = /^(.*\.ts)\?\d+$/.exec(url) ?? [];
    if (file === undefined) return next(url, context);
    const source = file.startsWith(`${project}plumbing/`)
      ? `export const { ${Object.keys(node?.plumbing ?? {}).join()} } = globalThis.simulatedPlumbing;`
      : (traced.get(file) ?? scriptOf(file));
    return { format: 'module', source, shortCircuit: true };
  },
});

function scriptOf(sourceUrl: string): string {
  const script =
    scripts.get(sourceUrl) ?? stripTypeScriptTypes(readFileSync(new URL(sourceUrl), 'utf8'), { sourceUrl });
  scripts.set(sourceUrl, script);
  return script;
}

async function start(event: StartEvent): Promise<string> {
  starts += 1;
  for (const path of Object.keys(cache)) Reflect.deleteProperty(cache, path);
  node = new SimulatedNode(event);
  traced = new Map(
    Object.entries(event.scripts ?? {}).map(([path, text]) => [new URL(path, project).href, text]),
  );
  Math.random = node.random;
  Object.assign(globalThis, { simulatedPlumbing: node.plumbing, $tracer: node.tracer });
  const { Raft } = await import('../raft.ts');
  return node.start(Raft);
}

/** The lab sends the next line only after the response, so a read never goes beyond the end of a line. */
function* lines(): Generator<string> {
  const [buffer, decoder] = [new Uint8Array(65_536), new TextDecoder()];
  let line = '';
  for (let length; (length = readSync(0, buffer)) > 0;) {
    line += decoder.decode(buffer.subarray(0, length), { stream: true });
    if (buffer[length - 1] !== 0x0a) continue;
    yield line;
    line = '';
  }
}

for (const line of lines()) {
  const event = JSON.parse(line) as StartEvent | NodeEvent | { event: 'stop' };
  let response = '{"effects":[]}';
  if (event.event === 'start') response = await start(event);
  else if (event.event !== 'stop' && node !== undefined) response = node.handle(event);
  writeFileSync(1, `${RESPONSE_MARK}${response}\n`);
}
