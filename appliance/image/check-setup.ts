/** Says of a set-up file what a machine would say of it: one line and exit code 1, or nothing and 0. */
import { readFileSync } from 'node:fs'
import { decodeEdgeCode, decodeJoinCode, isEdgeCode } from '../../apps/node/src/cluster/join/join-code.ts'
import { parseSetupFile } from '../../apps/node/src/machine/setup/setup-file.ts'

const [file = ''] = process.argv.slice(2)
try {
  const setup = parseSetupFile(readFileSync(file), file)
  // A machine reads the code only when it joins.
  if ('join' in setup) (isEdgeCode(setup.join) ? decodeEdgeCode : decodeJoinCode)(setup.join)
} catch (error) {
  console.error((error as Error).message)
  process.exitCode = 1
}
