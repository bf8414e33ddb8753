import { openDatabase } from '@holdfast/db'
import type { Commit } from '../log/log.ts'
import { version } from '../platform/version.ts'
import { compareVersions } from '../platform/versions.ts'
import { Reader } from '../reader/reader.ts'
import { Searcher } from '../reader/searcher.ts'
import { Directory } from '../state/directory.ts'
import type { Host } from './host.ts'

/** The replicated state as this process knows it: on disk, in memory, and through the reader and search threads. Every role but the relay has one. */
export interface StateView extends Host {
  db: ReturnType<typeof openDatabase>
  directory: Directory
  reader: Reader
  searcher: Searcher
}

export function viewState(host: Host): StateView {
  const { clusterFile, searchFile } = host.folder
  const db = openDatabase(clusterFile, { role: 'reader' })
  const reader = new Reader({ databaseFile: clusterFile }, host.logger)
  const searcher = new Searcher({ databaseFile: clusterFile, searchFile }, host.logger)
  return { ...host, db, directory: new Directory(db), reader, searcher }
}

/** Brings memory up to date with a commit; nobody else hears of the commit before. */
export function follow({ directory, metrics }: StateView, { effects, commands, at }: Commit): void {
  metrics.commands += commands
  for (const effect of effects) {
    if (effect.e === 'changed') directory.refresh(effect.kind, effect.id, effect.members)
    else if (effect.e === 'entries') {
      const channel = directory.channelsByNo.get(effect.channelNo)
      if (channel === undefined) continue
      channel.head = Math.max(channel.head, effect.head)
      channel.lastAt = at
    }
  }
}

/** The oldest version that a member runs, this process included. */
export function commonVersion(directory: Directory): string {
  const known = [...directory.nodes.values()].map((node) => node.version).filter((each) => each !== '')
  return [...known, version].toSorted(compareVersions)[0] ?? version
}
