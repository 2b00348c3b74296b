/** Wait for a state. The timeout is long because the machine may be busy. */
export async function until(
  holds: () => boolean,
  what = "a state",
  patience = 20_000,
): Promise<void> {
  const deadline = performance.now() + patience;
  while (!holds()) {
    if (performance.now() > deadline) throw new Error(`Never came: ${what}.`);
    await new Promise((resolve) => {
      setTimeout(resolve, 2);
    });
  }
}
