/** Reads the scripts and style sheets that are inlined into pages. */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { labRoot } from '../../support/lab-root.ts';
import { diagramCss } from '../../explain/diagram/colours.ts';

/**
 * Returns the CSS for a page with diagrams: the common styles, followed by the files at `paths` (relative to
 * `lab`).
 */
export function styleSheets(...paths: readonly string[]): string {
  return [diagramCss, ...['results/report/page/common.css', ...paths].map(styleSheet)].join('\n');
}

export function styleSheet(path: string): string {
  return readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
}

/** Returns the source expression with which a content security policy allows an inline script. */
export function scriptHash(script: string): string {
  return `'sha256-${hash('sha256', script, 'base64')}'`;
}

const entryPoints = {
  theme: 'lab/results/report/page/theme-switch.ts',
  report: 'lab/results/report/page/main.ts',
  viewer: 'lab/results/report/page/viewer/main.ts',
  live: 'lab/results/serve/page/main.ts',
  grades: 'lab/teach/grade/outputs/page/main.ts',
};
type ScriptName = keyof typeof entryPoints;
export const scriptNames = Object.keys(entryPoints) as readonly ScriptName[];

const bundleTimeoutMs = 60_000;
const scripts = new Map<ScriptName, string>();

/** Returns a page's script from the installed package. A checkout bundles it on first use. */
export function pageScript(name: ScriptName): string {
  const script =
    scripts.get(name) ??
    (import.meta.url.endsWith('.ts') ? bundleScript(name) : readFileSync(packagedScript(name), 'utf8'));
  scripts.set(name, script);
  return script;
}

/** Written by `tools/build.mjs`. The package has neither the pages' sources nor a bundler. */
export function packagedScript(name: ScriptName): string {
  return join(labRoot, `dist/results/report/page/${name}.js`);
}

/** Runs esbuild's executable, because its `buildSync` starts more slowly, and leaves a thread and a process running. */
export function bundleScript(name: ScriptName): string {
  const library = createRequire(import.meta.url).resolve('esbuild');
  const esbuild = createRequire(library).resolve(
    `@esbuild/${process.platform}-${process.arch}/${process.platform === 'win32' ? 'esbuild.exe' : 'bin/esbuild'}`,
  );
  const flags = ['--bundle', '--minify', '--format=esm', '--target=es2022', '--log-level=error'];
  return execFileSync(esbuild, [entryPoints[name], ...flags], {
    cwd: labRoot,
    encoding: 'utf8',
    stdio: 'pipe',
    timeout: bundleTimeoutMs,
  });
}
