import { join } from 'node:path'
import { readEnvironment } from '../../../config/env.ts'
import { type AppliancePaths, appliancePaths } from '../../../machine/paths.ts'

/** The machine's paths, with this node's data folder in place of the default one. */
export const updatePaths = (folder: { path: string }): AppliancePaths => ({
  ...appliancePaths(readEnvironment().machineRoot),
  node: folder.path,
  uploads: join(folder.path, 'updates'),
})
