/** Helpers for `getStats` reports (webrtc-stats), whose members differ between browsers. */

export type StatsEntry = Readonly<Record<string, unknown>>;
export type StatsReport = Iterable<[string, unknown]>;

/** Returns the first entry of a type. */
export function findEntry(report: StatsReport, type: string): StatsEntry | undefined {
  for (const [, entry] of report) if ((entry as StatsEntry)["type"] === type) return entry as StatsEntry;
  return undefined;
}

export function numberOf(entry: StatsEntry | undefined, name: string): number | undefined {
  const value = entry?.[name];
  return typeof value === "number" ? value : undefined;
}

/** Returns the candidate pair in use. */
export function selectedPair(report: StatsReport): StatsEntry | undefined {
  const selectedId = findEntry(report, "transport")?.["selectedCandidatePairId"];
  for (const [id, entry] of report) {
    // Older Firefox has `selected` instead.
    if (selectedId === undefined ? (entry as StatsEntry)["selected"] : id === selectedId) return entry as StatsEntry;
  }
  return undefined;
}
