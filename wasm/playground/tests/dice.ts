/** Numbers that are the same in every run. */
export function dice(seed: number) {
  let state = seed;
  return (sides: number) => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
    return (state >>> 8) % sides;
  };
}

/** The variable is that of the laws of the core. Its numbers have 64 bits, and the dice take fewer. */
const FIRST_SEED = Number(BigInt(process.env["PROPTEST_RNG_SEED"] ?? 1) % 2n ** 31n);

/** Returns a seed for each case of a law. As with the laws of the core, a short run has a quarter of the cases. */
export function seeds(fullCount: number): number[] {
  const usualCount = process.env["SWARMLAB_SHORT_TESTS"] ? Math.ceil(fullCount / 4) : fullCount;
  const count = Number(process.env["CASES"] ?? usualCount);
  return Array.from({ length: count }, (_, index) => FIRST_SEED + index);
}
