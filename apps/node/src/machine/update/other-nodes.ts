import { existsSync } from 'node:fs'
import { join } from 'node:path'
import Database from 'better-sqlite3'
import type { NodeVersion } from '../../platform/version-window.ts'
import { readSetting } from '../../state/settings/settings.ts'

export interface OtherNode extends NodeVersion {
  /** Whether it is in a cluster with this node. Otherwise it is at the other end of a link. */
  isMember: boolean
}

/** The facility's other nodes, with the versions that a data folder has last recorded. */
export function otherNodes(nodeFolder: string): OtherNode[] {
  const [clusterFile, nodeFile] = [join(nodeFolder, 'cluster.db'), join(nodeFolder, 'node.db')]
  if (!existsSync(clusterFile) || !existsSync(nodeFile)) return []
  const database = new Database(clusterFile, { readonly: true, fileMustExist: true })
  try {
    database.prepare('ATTACH ? AS own').run(nodeFile)
    const list = (sql: string, isMember: boolean) =>
      (database.prepare(sql).all() as NodeVersion[]).map((node) => ({ ...node, isMember }))
    // Only an edge node has this setting.
    const followed = readSetting(database, 'followed')
    if (typeof followed === 'string') return [{ name: null, version: followed, isMember: false }]
    return [
      ...list('SELECT name, version FROM node WHERE id NOT IN (SELECT nodeId FROM own.identity)', true),
      ...list('SELECT name, version FROM edge', false),
    ]
  } finally {
    database.close()
  }
}
