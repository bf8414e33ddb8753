import { join, resolve } from 'node:path'
import { openDatabase } from '@holdfast/db'
import { fingerprint, hostnamesOf } from '../trust/certificates.ts'
import { readTrust } from '../trust/files.ts'
import type { DataFolder, NodeIdentity } from './data-folder.ts'
import { MembershipFile } from './membership.ts'

/**
 * The data folder of a node as another process than the one that owns its log has it open: neither locked nor migrated, and its keys
 * are read and never made.
 * @param name tells apart what each process makes for itself
 * @throws OpenError, TrustFileError
 */
export function openWorkerFolder(dataDir: string, name: string): DataFolder {
  const path = resolve(dataDir)
  const nodeDb = openDatabase(join(path, 'node.db'), { role: 'writer' })
  const trust = readTrust(path)
  const notHere = () => {
    throw new Error("Only the log process can change the node's identity or role.")
  }
  return {
    path,
    clusterFile: join(path, 'cluster.db'),
    searchFile: join(path, `search-${name}.db`),
    outboxFile: join(path, 'outbox.db'),
    auditFolder: join(path, 'audit'),
    etcdFolder: join(path, 'etcd'),
    nodeDb,
    identity: nodeDb
      .prepare('SELECT nodeId, nodeName, facility FROM identity WHERE id = 1')
      .get() as NodeIdentity,
    membership: new MembershipFile(nodeDb),
    // What happened while no process had its service is news here, as a state of another node is.
    installation: { installed: true, snapshot: null, auditReplaced: null, problem: null },
    trust,
    interconnect: null,
    caFingerprint: fingerprint(trust.authority.certificate),
    saveIdentity: notHere,
    limitTrust: notHere,
    foreignNames: () => [],
    publicNames: notHere,
    renewId: notHere,
    renewTrust: notHere,
    names: () => ({ hostnames: hostnamesOf(trust.node.certificate), ipAddresses: [] }),
    close: () => nodeDb.close(),
  }
}
