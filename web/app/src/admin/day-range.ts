/** The start of the local day that is `later` days after a date field's value, or undefined if that is no date. */
function startOf(date: string, later: number): number | undefined {
  const [year, month, day] = date.split("-").map(Number);
  // A year passes through 0002, 0020 and 0202 while it is typed.
  if (!year || !month || !day || year <= 1970 || year > 9999) return undefined;
  return new Date(year, month - 1, day + later).getTime();
}

/** Converts the values of two date fields to Unix milliseconds. Both days are included; `until` is exclusive. */
export function dayRange(first: string, last: string): { since?: number; until?: number } {
  const [since, until] = [startOf(first, 0), startOf(last, 1)];
  return { ...(since && { since }), ...(until && { until }) };
}
