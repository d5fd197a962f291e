/** Moments and amounts in words. Moments are nanoseconds. */
const SECOND = 1e9;

/** `12.4 s`, `1m2.4s`, `1h0m0s`. It rounds down, as the core does in its sentences. */
export function clock(ns: number, digits = 1): string {
  const seconds = Math.floor(ns / (SECOND / 10 ** digits)) / 10 ** digits;
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  const secondsText = (seconds % 60).toFixed(digits);

  if (minutes === 0) return `${secondsText} s`;
  if (minutes < 60) return `${minutes % 60}m${secondsText}s`;
  return `${hours}h${minutes % 60}m${secondsText}s`;
}

export const cpus = (nano: number) => `${+(nano / 1e9).toFixed(2)}`;

export function bytes(amount: number): string {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let scaled = amount;
  let unit = 0;
  while (Math.abs(scaled) >= 1024 && unit < units.length - 1) {
    scaled /= 1024;
    unit += 1;
  }
  return `${+scaled.toFixed(1)} ${units[unit]}`;
}
