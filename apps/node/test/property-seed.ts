/** The set-up of every test file: it gives fast-check its seed, and names a chosen seed in every failure. */
import * as fc from 'fast-check'
import { afterEach } from 'vitest'
import { chosenSeed, seedOr } from './seed.ts'

fc.configureGlobal({ seed: seedOr(1) })

if (chosenSeed !== undefined)
  afterEach(({ task }) => {
    for (const error of task.result?.errors ?? []) error.message += `\nTEST_SEED=${chosenSeed}`
  })
