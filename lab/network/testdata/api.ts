/** Calls Toxiproxy's API without a client library, so that tests can check the raw responses. */
import type { ApiAddress } from '../toxiproxy-client.ts';

export interface ApiResponse {
  readonly status: number;
  /** The parsed JSON, or the text if the body is not JSON. */
  readonly body: unknown;
}

export interface ProxyBody {
  readonly name: string;
  readonly listen: string;
  readonly upstream: string;
  readonly enabled: boolean;
  readonly toxics: readonly unknown[];
}

export class Api {
  readonly #address: ApiAddress;

  constructor(address: ApiAddress) {
    this.#address = address;
  }

  async call(
    method: string,
    path: string,
    body?: unknown,
    headers: Record<string, string> = {},
  ): Promise<ApiResponse> {
    const { url, token } = this.#address;
    const response = await fetch(`${url}${path}`, {
      method,
      headers: { authorization: `Bearer ${token}`, ...headers },
      ...(body === undefined ? {} : { body: typeof body === 'string' ? body : JSON.stringify(body) }),
    });
    const text = await response.text();
    try {
      return { status: response.status, body: JSON.parse(text) };
    } catch {
      return { status: response.status, body: text };
    }
  }

  /** Creates a proxy to `upstream` on a free loopback port. */
  async proxyTo(upstream: string, name: string): Promise<ProxyBody> {
    const { body } = await this.expect(201, 'POST', '/proxies', { name, listen: '127.0.0.1:0', upstream });
    return body as ProxyBody;
  }

  async addToxic(proxy: string, toxic: object): Promise<void> {
    await this.expect(200, 'POST', `/proxies/${proxy}/toxics`, toxic);
  }

  async removeToxic(proxy: string, toxic: string): Promise<void> {
    await this.expect(204, 'DELETE', `/proxies/${proxy}/toxics/${toxic}`);
  }

  async expect(status: number, method: string, path: string, body?: unknown): Promise<ApiResponse> {
    const response = await this.call(method, path, body);
    if (response.status !== status) {
      throw new Error(
        `${method} ${path} returned ${response.status}, not ${status}: ${JSON.stringify(response.body)}`,
      );
    }
    return response;
  }
}
