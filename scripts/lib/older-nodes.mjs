// Older versions of Node, on which the SDK is tested: programs of a facility run on what their machine has.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { olderNodeVersions } from './pins.mjs'
import { must, step } from './run.mjs'

/** Brings them to .tools/node/VERSION, where the test finds them. */
export async function installOlderNodes(root) {
  for (const version of olderNodeVersions) {
    const folder = join(root, '.tools/node', version)
    const name = `node-linux-${process.arch}`
    if (existsSync(join(folder, 'node_modules', name, 'bin/node'))) continue
    await step(`Fetching Node ${version}`, () =>
      must('npm', ['install', '--prefix', folder, '--no-save', '--no-audit', `${name}@${version}`], {
        cwd: root,
        advice: 'see that npm reaches its registry (npm ping), then run this again',
      }),
    )
  }
}
