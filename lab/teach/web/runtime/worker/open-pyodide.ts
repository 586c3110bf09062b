/**
 * Loads Pyodide from any static host. A browser refuses a module or WebAssembly with the wrong media type, and nginx,
 * for example, has none for `.mjs`, nor for `.wasm` before version 1.21. So the types are set here.
 */
import type { loadPyodide, PyodideAPI } from 'pyodide';

declare const WebAssembly: {
  instantiateStreaming: (source: Response | Promise<Response>, imports: unknown) => Promise<unknown>;
};

type PyodideConfig = NonNullable<Parameters<typeof loadPyodide>[0]>;

const wasmType = 'application/wasm';

/** @param indexURL the absolute URL of Pyodide's files */
export async function openPyodide(indexURL: string): Promise<PyodideAPI> {
  const [loader, runtime] = (await Promise.all([
    importModule(`${indexURL}pyodide.mjs`),
    importModule(`${indexURL}pyodide.asm.mjs`),
  ])) as [
    { loadPyodide: typeof loadPyodide },
    { default: NonNullable<PyodideConfig['createPyodideModule']> },
  ];
  // Pyodide has no option for the request of its WebAssembly, and would wait for ever if that fails.
  const { instantiateStreaming } = WebAssembly;
  return new Promise<PyodideAPI>((resolve, reject) => {
    WebAssembly.instantiateStreaming = (source, imports) =>
      instantiateStreaming(Promise.resolve(source).then(asWasm), imports).catch(reject);
    // The seed fixes the order of a set of strings.
    const env = { PYTHONHASHSEED: '0' };
    loader.loadPyodide({ indexURL, env, createPyodideModule: runtime.default }).then(resolve, reject);
  }).finally(() => (WebAssembly.instantiateStreaming = instantiateStreaming));
}

async function importModule(url: string): Promise<unknown> {
  const text = await requireOk(await fetch(url)).text();
  const copy = URL.createObjectURL(new Blob([text], { type: 'text/javascript' }));
  return import(copy).finally(() => URL.revokeObjectURL(copy));
}

/** Only for the original response does a browser cache the compiled code. */
function asWasm(response: Response): Response {
  const { headers, body } = requireOk(response);
  return headers.get('content-type') === wasmType
    ? response
    : new Response(body, { headers: { 'content-type': wasmType } });
}

function requireOk(response: Response): Response {
  if (!response.ok) throw new Error(`status ${response.status} for ${response.url}`);
  return response;
}
