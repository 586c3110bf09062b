/** Keeps other pages that its reader has open away from the server, and everybody without the token from the nodes. */
import { hash, randomBytes, timingSafeEqual } from 'node:crypto';
import type { RequestHandler } from 'express';

export const newToken = (): string => randomBytes(16).toString('base64url');

/**
 * Answers only requests to a name of this machine. Another site could make its own name lead here, and its
 * page would then count as one of this server's.
 */
export const onlyLocalNames: RequestHandler = (request, response, next) => {
  const { host = '', origin } = request.headers;
  const isLocal = /^(127\.0\.0\.1|localhost|\[::1\])(:\d+)?$/.test(host);
  if (isLocal && (origin === undefined || origin === `http://${host}`)) next();
  else
    response
      .status(403)
      .type('text')
      .send('This server answers only pages of its own. Open the link that raft-lab printed.\n');
};

/** Lets only requests through that carry the token of the link. */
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
          'The token of the link is missing or wrong. To act on the nodes, open the whole link that raft-lab play printed.\n',
        );
  };
}
