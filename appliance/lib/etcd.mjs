// The etcd that is packed: the pinned one that the set-up fetched, else the machine's own.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { version } from '../../scripts/lib/etcd.mjs'
import { root } from '../../scripts/lib/prepare.mjs'
import { StepError } from '../../scripts/lib/run.mjs'

const system = '/usr/bin/etcd'

/**
 * Path of the program; `installEtcd` of scripts/lib/etcd.mjs must have run.
 * @throws StepError when there is none
 */
export function etcdProgram() {
  const found = [join(root, '.tools/etcd', version, 'etcd'), system].find((file) => existsSync(file))
  if (!found) throw new StepError('no etcd found to package: run npm start once with access to an apt mirror')
  return found
}
