/** `TEST_SEED=N` selects other cases for all property tests, fuzzers, simulations and models. */
const text = process.env.TEST_SEED
if (text !== undefined && !/^\d+$/.test(text))
  throw new Error(`TEST_SEED must be a whole number, not "${text}".`)

export const chosenSeed = text === undefined ? undefined : Number(text)

/** The seed of a test whose usual cases come from `fixed`. A test that pins a regression uses its seed directly. */
export const seedOr = (fixed: number): number => chosenSeed ?? fixed

/** Consecutive seeds for a simulation. With `TEST_SEED` set to any of them, that one runs first. */
export const seedRange = (count: number, first = 1): number[] =>
  Array.from({ length: count }, (_, index) => seedOr(first) + index)
