/** `npm run interface` records the public interface of the latest release, which it builds if necessary. */
import { buildRelease, latestRelease } from '../compat/release-build.ts'
import { extract, writeSnapshot } from './snapshot.ts'

const { root, version } = await buildRelease(latestRelease)
writeSnapshot(version, await extract(root))
console.log(`Recorded the interface of ${version} in apps/node/test/public-interface/snapshot.`)
