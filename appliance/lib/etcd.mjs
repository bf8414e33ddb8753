// The etcd in images and packages. It is never the machine's own, so that its origin and Debian version are known.
import { fetchEtcd, fetchedEtcd } from '../../scripts/lib/etcd.mjs'
import { root } from '../../scripts/lib/prepare.mjs'

/**
 * The path of the program, which is fetched if the checkout has none.
 * @throws StepError when it cannot be fetched
 */
export async function etcdProgram() {
  return (fetchedEtcd(root) ?? (await fetchEtcd(root))).program
}
