// Like a real entry point, it takes over the data folder and drops its privileges. The follower's first start fails.
import { appendFileSync, chownSync, readFileSync } from 'node:fs';
import { hostname } from 'node:os';

appendFileSync('/tmp/starts', 's');
if (hostname() === 'follower' && readFileSync('/tmp/starts', 'utf8') === 's') process.exit(1);
appendFileSync('/data/state', process.env.PRICE);
for (const path of ['/data', '/data/state']) chownSync(path, 1000, 1000);
if (hostname() === 'first') process.setuid(1000);
process.argv.push(hostname(), '/', '0.0.0.0:8080', `${hostname()}:7000`);
await import(new URL('dialling-node.mjs', import.meta.url).href);
