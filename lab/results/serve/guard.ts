/** Middleware that rejects requests from other websites, and from other accounts of the machine. */
import { hash, randomBytes, timingSafeEqual } from 'node:crypto';
import type { RequestHandler } from 'express';

/** Leaves a browser time to start on a busy machine. */
const oneTimeLinkMs = 120_000;

export const newToken = (): string => randomBytes(16).toString('base64url');

/**
 * Accepts only same-origin requests whose Host header is `localhost` or a loopback address. Checking the host
 * prevents DNS rebinding, in which another site points its own domain name at this server.
 */
export const onlyLocalNames: RequestHandler = (request, response, next) => {
  const { host = '', origin } = request.headers;
  const isLocal = /^(127\.0\.0\.1|localhost|\[::1\])(:\d+)?$/.test(host);
  if (isLocal && (origin === undefined || origin === `http://${host}`)) next();
  else
    response
      .status(403)
      .type('text')
      .send(
        'This server accepts only same-origin requests to localhost. Open the link that raft-lab printed.\n',
      );
};

/**
 * Accepts only requests whose path begins with the token, as the parameter `token`. A cookie would not do: a browser
 * sends it to every port of localhost, and so to the servers of other accounts.
 */
export function onlyWith(token: string): RequestHandler<{ token: string }> {
  const digest = (text: string): Buffer => hash('sha256', text, 'buffer');
  return (request, response, next) => {
    if (timingSafeEqual(digest(request.params.token), digest(token))) next();
    else refuse(request, response, next);
  };
}

export const refuse: RequestHandler = (_request, response) => {
  response
    .status(403)
    .type('text')
    .send('The token is missing or out of date. Open the complete link that raft-lab printed.\n');
};

/**
 * Links that lead to a page only once. A browser is started with such a link, because every account can read the
 * command line of a process.
 */
export class OneTimeLinks {
  readonly #targets = new Map<string, string>();

  /** Returns the path of a new link to `target`. */
  create(target: string): string {
    const path = `/${newToken()}`;
    this.#targets.set(path, target);
    setTimeout(() => this.#targets.delete(path), oneTimeLinkMs).unref();
    return path;
  }

  readonly follow: RequestHandler = ({ path }, response, next) => {
    const target = this.#targets.get(path);
    this.#targets.delete(path);
    if (target === undefined) next();
    else response.redirect(target);
  };
}
