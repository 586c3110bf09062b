/**
 * Awaits a file operation, and resolves with undefined if the file does not exist. Other errors are rethrown,
 * so that an unreadable file is not treated as missing.
 */
export async function ifPresent<T>(reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}
