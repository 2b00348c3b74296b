// Chooses the header's hint on whether the class could go on without this tab or this laptop.

type Status = ReturnType<VotingConnection["status"]>;

/**
 * Returns the key of the hint's words. There is none in trouble, when nobody can tell who could
 * take over.
 */
export function chooseFailoverHint(status: Status): string | undefined {
  const inTrouble = ["offline", "no-quorum", "no-bridge"].includes(status.state);
  if (inTrouble || status.error?.code === "storage_failed") return undefined;
  // The laptop may be cut off, and the phones going on without it.
  if (status.state === "provisional" && status.participants <= status.presenters) return undefined;
  const needsTab = status.hosting && status.awakeStandbys === 0;
  if (!status.survivesLaptop) return needsTab ? "coverBoth" : "coverLaptop";
  if (needsTab) return "coverTab";
  return status.survivingPages ? "laptopPartly" : "laptopCovered";
}

const isLoopback = (origin: string): boolean =>
  /\/\/(localhost|127\.[\d.]+|\[::1])(:|$)/.test(origin);

/**
 * Returns whether a remote would help the class to outlive the laptop. It would not if this page is
 * elsewhere or another presenter's is open, beside a second laptop, or if no phone can connect.
 */
export function wouldRemoteHelp({ bridge, bridges, addresses, presenters }: Status): boolean {
  const isOnLaptop = bridge !== null && isLoopback(bridge);
  return isOnLaptop && presenters <= 1 && bridges.length <= 1 && !addresses.every(isLoopback);
}
