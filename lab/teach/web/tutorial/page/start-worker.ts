const launchers = new Map<string, string>();

/**
 * A worker from a URL gets its content security policy from HTTP headers, which a static host does not send. A worker
 * from a blob inherits the page's.
 */
export function startWorker(relativeUrl: string): Worker {
  const script = `import ${JSON.stringify(new URL(relativeUrl, location.href).href)};`;
  const url =
    launchers.get(relativeUrl) ?? URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
  launchers.set(relativeUrl, url);
  return new Worker(url, { type: 'module' });
}
