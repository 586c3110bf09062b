// A single node that prints its arguments and variables without their names, in pieces and escaped.
import { setTimeout as sleep } from 'node:timers/promises';

const variables = Object.entries(process.env).filter(([name]) => /^(?:KV|DATABASE)_/.test(name));
for (const value of [...process.argv.slice(2), ...variables.map((entry) => entry[1])]) {
  process.stdout.write(`setting ${value.slice(0, -3)}`);
  await sleep(5);
  console.log(`${value.slice(-3)} ${JSON.stringify(value)} ${encodeURIComponent(value)}`);
}
if (process.env.CRASHES !== undefined) throw new Error(`cannot log in with ${process.env.KV_DEPLOY_TOKEN}`);
await import('./single-node.mjs');
