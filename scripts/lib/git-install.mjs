// Works around a defect of `npm install --global GIT_URL`:
// 1. npm clones the repository into its cache and runs a nested `npm install` there (pacote, lib/git.js).
// 2. The nested install inherits npm_config_global, so it replaces PREFIX/lib/node_modules/holdfast with a symbolic link
//    to the clone, and runs the postinstall script in the clone.
// 3. The outer install unpacks the package through that link, deletes the clone and reports success.
// Putting the empty folder back in step 2 makes step 3 unpack into the prefix.
import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs'
import { join } from 'node:path'

/**
 * Does nothing outside the nested install: the link that `npm link` makes to a checkout stays.
 * @param {string} clone real path of the folder in which the postinstall script runs
 * @param {NodeJS.ProcessEnv} variables the script's environment
 */
export function removeLinkToClone(clone, variables) {
  const prefix = variables.npm_config_global_prefix
  if (!variables._PACOTE_NO_PREPARE_ || !prefix) return
  const installed = join(prefix, 'lib/node_modules/holdfast')
  if (!existsSync(installed) || !lstatSync(installed).isSymbolicLink()) return
  if (realpathSync(installed) !== clone) return
  unlinkSync(installed)
  mkdirSync(installed)
}
