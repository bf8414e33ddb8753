import { inputKeys, inputKinds } from '@holdfast/api/contract/node-config'
import { msg } from '@holdfast/api/contract/node-text'
import type Database from 'better-sqlite3'
import { readRestoredNote } from '../../../data/install-restored.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Directory } from '../../../state/directory.ts'
import { isRestoreDrill } from '../../../state/restore-drill.ts'
import { protocolNames } from './alarm.ts'

/** Equipment may have moved to another protocol or node, so the alert ends after this time. */
const reminderMs = 7 * 24 * 3_600_000
/** The messages of each program that are searched for its protocols. */
const searchedMessages = 500

interface Options {
  folder: { readonly path: string }
  db: Database.Database
  directory: Pick<Directory, 'settings' | 'programs'>
  alerts: Pick<Alerts, 'raise' | 'clear'>
  clock: Pick<Clock, 'now'>
}

/** A backup has the facility's equipment, but not the node's input ports. @returns the periodic check */
export function restoredInputsCheck({
  folder,
  db,
  directory,
  alerts,
  clock,
}: Options): (ports: Record<string, number>) => void {
  const restored = readRestoredNote(folder.path)
  if (restored === null) return () => {}
  let used: Set<string | undefined> | undefined
  const missing = (ports: Record<string, number>): string[] => {
    if (isRestoreDrill(directory) || clock.now() - restored.at > reminderMs) return []
    const devices = directory
      .programs()
      .filter(({ can, status }) => status === 'active' && can?.includes('device'))
    if (devices.length === 0) return []
    used ??= new Set(devices.flatMap(({ no }) => protocolsOf(db, no)))
    const off = inputKeys.filter((key) => !ports[key])
    const needed = off.filter((key) => used?.has(inputKinds[key].protocol))
    return needed.length === 0 && off.length === inputKeys.length ? off : needed
  }
  return (ports) => {
    const settings = missing(ports).join(', ')
    if (settings === '') alerts.clear('inputs-off')
    else
      alerts.raise(
        'alert',
        'inputs-off',
        msg`This restored node misses alarms from equipment, because a backup contains no input ports (${settings}). Turn on every input that the previous node had.`,
      )
  }
}

/** The ID of a message that a core node has received names its protocol (history/alarm-history.ts). */
function protocolsOf(db: Database.Database, programNo: number): (string | undefined)[] {
  return db
    .prepare<[number], string>(
      `SELECT clientId FROM message WHERE sender = ? AND clientId > 'in.' AND clientId < 'in/' ORDER BY clientId DESC LIMIT ${searchedMessages}`,
    )
    .pluck()
    .all(programNo)
    .map((id) => protocolNames[Number(id.split('.')[3])])
}
