/**
 * Middleware that rejects two kinds of request: those from other websites, and those that try to control the
 * cluster without a valid token.
 */
import { hash, randomBytes, timingSafeEqual } from 'node:crypto';
import type { RequestHandler } from 'express';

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

/** Accepts only requests with the header `Authorization: Bearer <token>`. */
export function onlyWith(token: string): RequestHandler {
  const digest = (text: string): Buffer => hash('sha256', text, 'buffer');
  const expected = digest(`Bearer ${token}`);
  return (request, response, next) => {
    if (timingSafeEqual(digest(request.headers.authorization ?? ''), expected)) next();
    else
      response
        .status(403)
        .type('text')
        .send(
          'The token is missing or invalid. To control the nodes, open the complete link that raft-lab test --manual printed.\n',
        );
  };
}
