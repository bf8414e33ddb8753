/** The facility's backups that exist now. Each member reports its own folder, because the state cannot know of a lost disk or a deleted file. */
import {
  type BackupList,
  type BackupMade,
  type BackupStatus,
  backupKeep,
  backupMade,
} from '@holdfast/api/contract/backups'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import * as z from 'zod'
import { nodeCall, noInput } from '../../../data/calls/definition.ts'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import { type BackupIdentity, isSameBackup, isUnusable } from '../../../state/apply/backup.ts'
import type { Directory } from '../../../state/directory.ts'
import { listBackups } from './backup-folder.ts'

/** `node` is the node that created it, and `at` the time in its header. */
const heldBackup = backupMade.extend({ recipient: z.string() })
export type HeldBackup = z.output<typeof heldBackup>

/** The newest that a member reports; they fit into one call. */
const maxReported = backupKeep.most
const heldCall = nodeCall('backups.held', noInput, z.array(heldBackup).max(maxReported))

const formerNodesSql = `SELECT DISTINCT target FROM audit_event WHERE action IN ('facility.created', 'cluster.node-added', 'backup.restored', 'backup.created')`
const recordedSql = `SELECT 1 FROM audit_event WHERE action IN ('backup.created', 'backup.restored')
  AND (event ->> '$.detail.sha256' = @sha256 OR (event ->> '$.detail.file' = @file AND event ->> '$.detail.index' = @index)) LIMIT 1`

export interface InventoryOptions {
  folder: string
  nodeId: string
  db: Database.Database
  directory: Pick<Directory, 'nodes' | 'settings'>
  nodeCalls: Pick<NodeCalls, 'handle'>
  onChange: () => void
}

export class BackupInventory {
  readonly #o: InventoryOptions
  readonly #ask: (node: string, input: Record<string, never>) => Promise<HeldBackup[]>
  /** By member, the newest first. A member that did not answer has no entry. */
  readonly #held = new Map<string, HeldBackup[]>()
  /** Scans run one after the other, so that an older result never replaces a newer one. */
  #scan: Promise<unknown> = Promise.resolve()

  constructor(options: InventoryOptions) {
    this.#o = options
    this.#ask = options.nodeCalls.handle(heldCall, () => this.scan())
  }

  /** This node's folder, without the backups of other facilities that share it. Names can be equal, so the node's ID decides. */
  async list(): Promise<BackupList> {
    const { folder, db, directory } = this.#o
    const list = await listBackups(folder)
    const others = list.files.filter(
      ({ problem, nodeId }) => problem === null && !directory.nodes.has(nodeId),
    )
    if (others.length === 0) return list
    const former = new Set(
      prepared(db, formerNodesSql)
        .all()
        .map((row) => (row as { target: string }).target),
    )
    return { ...list, files: list.files.filter((each) => !others.includes(each) || former.has(each.nodeId)) }
  }

  /** Reads this node's folder. One that cannot be read has no backups. */
  scan(): Promise<HeldBackup[]> {
    const scan = this.#scan.then(async () => {
      const { files } = await this.list().catch(() => ({ files: [] }))
      const held = files
        .filter(({ problem }) => problem === null)
        .slice(0, maxReported)
        .map(({ nodeId: node, nodeName, createdAt: at, file, bytes, index, sha256, recipient }) => ({
          node,
          nodeName,
          at,
          file,
          bytes,
          index,
          sha256,
          recipient,
        }))
      this.#note(this.#o.nodeId, held)
      return held
    })
    this.#scan = scan.catch(() => {})
    return scan
  }

  /** Asks every member. */
  async refresh(): Promise<void> {
    const { directory, nodeId } = this.#o
    await Promise.all(
      [...directory.nodes.keys()].map(async (id) =>
        id === nodeId ? await this.scan() : this.#note(id, await this.#ask(id, {}).catch(() => null)),
      ),
    )
  }

  /** The backups in a member's folder that no test has found unusable. */
  usableOn(member: string): HeldBackup[] {
    return (this.#held.get(member) ?? []).filter((backup) => !isUnusable(this.#o.directory, backup))
  }

  /** The newest backup of each node, the newest first. For a member that does not answer, the state's record counts. */
  last(): BackupMade[] {
    const { directory } = this.#o
    const made = directory.settings.get('backup-made')
    const existing = [...directory.nodes.keys()].flatMap((id): BackupMade[] => {
      if (this.#held.has(id)) return this.usableOn(id).map(({ recipient: _, ...backup }) => backup)
      const recorded = made[id]
      return recorded === undefined || isUnusable(directory, recorded) ? [] : [recorded]
    })
    // The log index decides, because a clock may have been ahead. Of equal ones, the original's name is the shortest.
    const ordered = existing.toSorted(
      (a, b) => b.index - a.index || b.at - a.at || a.file.length - b.file.length,
    )
    return [...Map.groupBy(ordered, ({ node }) => node).values()]
      .flatMap((each) => each.slice(0, 1))
      .toSorted((a, b) => b.at - a.at)
  }

  /** The newest backup that at least 2 members have. */
  memberCopy(): BackupStatus['memberCopy'] {
    const places = [...this.#o.directory.nodes.values()].flatMap(({ id, name }) =>
      this.usableOn(id).map(({ sha256, at }) => ({ sha256, at, name })),
    )
    const copies = [...Map.groupBy(places, ({ sha256 }) => sha256).values()].map((same) => ({
      createdAt: same[0]?.at ?? 0,
      nodes: [...new Set(same.map(({ name }) => name))].toSorted(),
    }))
    return (
      copies.filter(({ nodes }) => nodes.length > 1).toSorted((a, b) => b.createdAt - a.createdAt)[0] ?? null
    )
  }

  /** Whether the facility has this backup, or has recorded it. */
  async knows({ file, sha256, index }: BackupIdentity): Promise<boolean> {
    const backup = { file, sha256, index }
    if (prepared(this.#o.db, recordedSql).get(backup) !== undefined) return true
    return (await this.scan()).some((each) => isSameBackup(each, backup))
  }

  #note(member: string, held: HeldBackup[] | null): void {
    if (JSON.stringify(this.#held.get(member) ?? null) === JSON.stringify(held)) return
    if (held === null) this.#held.delete(member)
    else this.#held.set(member, held)
    this.#o.onChange()
  }
}
