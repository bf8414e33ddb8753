import { resolve } from 'node:path'
import { appliancePaths } from '../../machine/paths.ts'
import { print } from '../output.ts'

/** Prints the command that starts the node of a data folder. */
export function printStartCommand(lead: string, dataDir: string): void {
  print(`${lead}:  holdfast serve --data ${dataDir}`)
  if (resolve(dataDir) === appliancePaths().node)
    print('With the Debian package, run this instead:  sudo systemctl start holdfast')
}
