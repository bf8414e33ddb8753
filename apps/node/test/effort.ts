/**
 * The factor on the number of generated cases: 1 in the full run, 0.1 in `npm test`, and TEST_EFFORT=10 for a long run. Only
 * tests whose cases take seconds use it. The name lacks the prefix HOLDFAST_, because nodes refuse unknown variables with it.
 */
export const effort = Number(process.env.TEST_EFFORT ?? 1)
if (!(effort > 0)) throw new Error(`TEST_EFFORT must be a number above 0, not "${process.env.TEST_EFFORT}".`)

/** The number of cases for a test that tries `full` of them in the full run, and needs `least` to mean anything. */
export const cases = (full: number, least = 1): number => Math.max(least, Math.round(full * effort))
