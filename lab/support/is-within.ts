/** Whether `path` is `folder` or lies below it. Both must be normalized, and both absolute or both relative. */
export function isWithin(path: string, folder: string): boolean {
  return `${path}/`.startsWith(folder === '/' ? folder : `${folder}/`);
}
