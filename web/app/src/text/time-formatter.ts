/** Formats times for a locale. */
export class TimeFormatter {
  readonly #clock: Intl.DateTimeFormat;
  readonly #exact: Intl.DateTimeFormat;
  readonly #day: Intl.DateTimeFormat;
  readonly #farDay: Intl.DateTimeFormat;
  readonly #weekday: Intl.DateTimeFormat;
  readonly #date: Intl.DateTimeFormat;
  readonly #dateAndClock: Intl.DateTimeFormat;
  readonly #relative: Intl.RelativeTimeFormat;

  constructor(locale: string) {
    this.#clock = new Intl.DateTimeFormat(locale, { hour: "numeric", minute: "2-digit" });
    this.#exact = new Intl.DateTimeFormat(locale, { dateStyle: "full", timeStyle: "medium" });
    this.#day = new Intl.DateTimeFormat(locale, { weekday: "long", month: "long", day: "numeric" });
    this.#farDay = new Intl.DateTimeFormat(locale, { dateStyle: "long" });
    this.#weekday = new Intl.DateTimeFormat(locale, { weekday: "short" });
    this.#date = new Intl.DateTimeFormat(locale, { month: "short", day: "numeric" });
    this.#dateAndClock = new Intl.DateTimeFormat(locale, {
      month: "short",
      day: "numeric",
      hour: "numeric",
      minute: "2-digit",
    });
    this.#relative = new Intl.RelativeTimeFormat(locale, { numeric: "auto", style: "short" });
  }

  /** The full date and time, for tooltips. */
  exact(time: number): string {
    return this.#exact.format(time);
  }

  /** "now", "5 min. ago" within the hour, then the time of day. */
  short(time: number, now: number): string {
    const seconds = Math.round((now - time) / 1000);
    if (seconds < 45) return this.#relative.format(0, "second");
    if (seconds < 3600) return this.#relative.format(-Math.max(1, Math.round(seconds / 60)), "minute");
    return this.#clock.format(time);
  }

  /** The compact form for lists: the time today, the weekday this week, otherwise the date. */
  lately(time: number, now: number): string {
    const days = Math.round((midnight(now) - midnight(time)) / 86_400_000);
    return (days <= 0 ? this.#clock : days < 7 ? this.#weekday : this.#date).format(time);
  }

  /** "5 min. ago", "3 hr. ago", "yesterday", "2 mo. ago". */
  ago(time: number, now: number): string {
    const minutes = Math.max(0, (now - time) / 60_000);
    // Intl's Chinese "now" means the present, and does not fit a past event.
    if (minutes < 1) return this.#relative.format(0, "second").replace("现在", "刚刚");
    if (minutes < 60) return this.#relative.format(-Math.floor(minutes), "minute");
    const days = Math.round((midnight(now) - midnight(time)) / 86_400_000);
    if (days === 0 || minutes < 6 * 60) return this.#relative.format(-Math.floor(minutes / 60), "hour");
    if (days < 45) return this.#relative.format(-days, "day");
    return days < 550
      ? this.#relative.format(-Math.round(days / 30.4), "month")
      : this.#relative.format(-Math.round(days / 365), "year");
  }

  /** An expiry time: "tomorrow 10:35", then with the date, then with the year. */
  until(time: number, now: number): string {
    const days = Math.round((midnight(time) - midnight(now)) / 86_400_000);
    if (days > 300) return this.#farDay.format(time);
    return `${days <= 1 ? this.#relative.format(days, "day") : this.#day.format(time)} ${this.#clock.format(time)}`;
  }

  /** The end of a timeout: "10:35" today, otherwise "Jun 10, 10:35". */
  end(time: number, now: number): string {
    return (midnight(time) === midnight(now) ? this.#clock : this.#dateAndClock).format(time);
  }

  /** "today", "yesterday", then the date. */
  day(time: number, now: number): string {
    const days = Math.round((midnight(now) - midnight(time)) / 86_400_000);
    return days <= 1 ? this.#relative.format(-days, "day") : this.#day.format(time);
  }
}

function midnight(time: number): number {
  return new Date(time).setHours(0, 0, 0, 0);
}
