/** Gives every property test the same cases on every run. `TEST_SEED=N` tries others. */
import fc from 'fast-check'

const seed = Number(process.env.TEST_SEED ?? 1)
if (!Number.isInteger(seed)) throw new Error(`TEST_SEED must be an integer, not "${process.env.TEST_SEED}".`)
fc.configureGlobal({ seed })
