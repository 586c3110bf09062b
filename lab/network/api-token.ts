/** Each proxy server has its own token, so that only the lab can change its links. */
import { randomBytes } from 'node:crypto';

/** The variable from which Toxiproxy, and the built-in proxy in its place, read the token. */
export const tokenVariable = 'TOXIPROXY_AUTH_TOKEN';

export const newApiToken = (): string => randomBytes(32).toString('hex');
