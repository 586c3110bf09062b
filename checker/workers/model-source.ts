/** Functions cannot be sent to a worker thread, so a model is identified by the module that exports it. */
import type { Model } from '../model.ts';

export interface ModelSource {
  /** The module to import: a package name, or a file URL such as `import.meta.resolve` returns. */
  readonly module: string;
  /** The name of the export: a model, or a function that returns one. */
  readonly export: string;
  /** The arguments to call the export with, if it is a function. They must be plain data. */
  readonly arguments?: readonly unknown[];
}

/** @throws TypeError if the module does not export a model under that name. */
export async function loadModel(source: ModelSource): Promise<Model> {
  const exported: unknown = ((await import(source.module)) as Record<string, unknown>)[source.export];
  const model: unknown =
    typeof exported === 'function'
      ? (exported as (...given: readonly unknown[]) => unknown)(...(source.arguments ?? []))
      : exported;
  if (!isModel(model)) {
    throw new TypeError(
      `${source.module} exports no model under the name ${source.export}: expected an object with init and step, or a function that makes one.`,
    );
  }
  return model;
}

function isModel(value: unknown): value is Model {
  return typeof value === 'object' && value !== null && 'init' in value && 'step' in value;
}
