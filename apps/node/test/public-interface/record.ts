/**
 * `npm run interface` records additions to the public interface, and refuses removals and narrowings.
 * `npm run interface -- release [CHECKOUT]` freezes the interface of a release under its version.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { repoRoot } from '../source-files.ts'
import { exceptions } from './exceptions.ts'
import { advice, current, extract, judge, readSnapshots, writeSnapshot } from './snapshot.ts'

function refuse(message: string): never {
  console.error(message)
  process.exit(1)
}

const [mode, checkout = repoRoot] = process.argv.slice(2)
if (mode !== undefined && mode !== 'release') refuse('Usage: npm run interface [-- release [CHECKOUT]]')
const name: string = mode ? JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')).version : current
const snapshots = readSnapshots()
if (mode && snapshots.has(name))
  refuse(`The snapshot of ${name} exists already, and a release does not change.`)

const extracted = await extract(checkout).catch((error: Error) => refuse(error.message))
// Another checkout is an earlier release, which lacks what was added since.
const { breaks } = checkout === repoRoot ? judge(extracted, snapshots, exceptions) : { breaks: [] }
if (breaks.length > 0) refuse(`${breaks.join('\n')}\n\nNothing was recorded. ${advice}`)
writeSnapshot(name, extracted)
console.log(`Recorded apps/node/test/public-interface/snapshots/${name}.`)
