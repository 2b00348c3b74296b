/** The oldest browsers that can take part (docs/reference/browsers.md). */
export const OLDEST = { chrome: 91, firefox: 114, safari: 15 };

/** The same, as esbuild names them. */
export const TARGETS = Object.entries(OLDEST).map(([name, version]) => `${name}${version}`);
