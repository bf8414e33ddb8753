// The daemon as another version would be, for tests of clusters whose nodes are not all the same: made from these sources with
// another version number, without a command that did not exist yet, or with one that came with that version.
import { readFileSync } from 'node:fs'

const handlers = /apps\/node\/src\/state\/handlers\.ts$/
const manifest = /apps\/node\/package\.json$/

/**
 * A plugin of esbuild.
 * @param options.version of the daemon
 * @param options.without a command that it does not know
 * @param options.since a command that came with it
 */
export function otherVersion({ version, without, since }) {
  return {
    name: 'other-version',
    setup(build) {
      build.onLoad({ filter: manifest }, ({ path }) => ({
        contents: JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), version }),
        loader: 'json',
      }))
      build.onLoad({ filter: handlers }, ({ path }) => {
        const changes = [
          without && `delete handlers['${without}']`,
          since && `import { features } from '@holdfast/api/contract/features'`,
          since && `features.other = '${version}'; handlers['${since}'].feature = 'other'`,
        ]
        const contents = [readFileSync(path, 'utf8'), ...changes.filter(Boolean)].join('\n')
        return { contents, loader: 'ts' }
      })
    },
  }
}
