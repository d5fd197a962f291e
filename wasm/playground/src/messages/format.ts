/** Moments and amounts in words. Moments are nanoseconds. */
const SECOND = 1e9;

/** `12.4 s`, `1m2.4s`, `1h0m0s`. It rounds down, as the core does in its sentences. */
export function clock(ns: number, digits = 1): string {
  const seconds = Math.floor(ns / (SECOND / 10 ** digits)) / 10 ** digits;
  const [minutes, rest] = [Math.floor(seconds / 60), (seconds % 60).toFixed(digits)];
  if (minutes === 0) return `${rest} s`;
  return `${minutes < 60 ? "" : `${Math.floor(minutes / 60)}h`}${minutes % 60}m${rest}s`;
}

export const cpus = (nano: number) => `${+(nano / 1e9).toFixed(2)}`;

export function bytes(amount: number): string {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let rest = amount;
  let unit = 0;
  while (Math.abs(rest) >= 1024 && unit < units.length - 1) {
    rest /= 1024;
    unit += 1;
  }
  return `${+rest.toFixed(1)} ${units[unit]}`;
}
