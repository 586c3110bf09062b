/**
 * The node's HTTP API (`docs/reference/contract.md`). Every response states either a definite outcome or that the
 * outcome is unknown.
 */
import { clusterRoutes, type ClusterServices } from './cluster-routes.ts';
import type { Handler, HttpRequest, HttpResponse, Route } from './exchange.ts';
import { Problem } from './problems.ts';
import { compareAndSetRoute, registerRoute, type RegisterServices } from './register-routes.ts';

/** Handles a request. Never rejects. */
export type Respond = (request: HttpRequest) => Promise<HttpResponse>;

export interface Services extends ClusterServices {
  readonly requests: RegisterServices;
  /** Called when a request fails with an unexpected error. */
  readonly onError: (error: unknown) => void;
}

const registerPath = /^\/registers\/([^/]+)(\/cas)?$/;

export function createRoutes(services: Services): Respond {
  const register = registerRoute(services.requests);
  const compareAndSet = compareAndSetRoute(services.requests);
  const cluster = clusterRoutes(services);

  const routeOf = (path: string, key: string | undefined, suffix: string | undefined): Route => {
    if (key !== undefined) return suffix === undefined ? register : compareAndSet;
    const found = cluster.get(path);
    if (found === undefined) throw new Problem('not-found', `The path ${path} does not exist.`);
    return found;
  };

  return async (request) => {
    try {
      const [, key, suffix] = registerPath.exec(request.path) ?? [];
      return await handlerOf(routeOf(request.path, key, suffix), request)(request, key ?? '');
    } catch (error) {
      if (error instanceof Problem) return error.response;
      services.onError(error);
      return new Problem('internal', 'An internal error occurred. See the log of the node.').response;
    }
  };
}

function handlerOf(route: Route, { method }: HttpRequest): Handler {
  const handler = route[method === 'HEAD' ? 'GET' : method];
  if (handler !== undefined) return handler;
  const allow = Object.keys(route).join(', ').replace('GET', 'GET, HEAD');
  throw new Problem('method-not-allowed', `Expected ${allow}, saw ${method}.`, { headers: { allow } });
}
