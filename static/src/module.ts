/** Loads this build's scripts on demand. */

const failedLoads = new Map<string, number>();

/** Retries use a new URL, since browsers before 2026 cache a failed import until a reload. */
export async function loadModule<T>(script: string, folder: string | URL): Promise<T> {
  const url = new URL(script, folder);
  const failed = failedLoads.get(script) ?? 0;
  if (failed > 0) url.search = `again=${failed}`;
  try {
    return (await import(url.href)) as T;
  } catch (error) {
    failedLoads.set(script, failed + 1);
    throw error;
  }
}
