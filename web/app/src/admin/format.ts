export const percent = (share: number, locale: string): string =>
  new Intl.NumberFormat(locale, { style: "percent", maximumFractionDigits: 1 }).format(share);

export function bitrate(bitsPerSecond: number, locale: string): string {
  const [unit, size] = bitsPerSecond >= 1e6 ? ["Mbit/s", 1e6] : ["kbit/s", 1e3];
  return `${new Intl.NumberFormat(locale, { maximumFractionDigits: 1 }).format(bitsPerSecond / size)} ${unit}`;
}
