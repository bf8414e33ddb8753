/** The commands of an import from another chat server. Repeating one changes nothing; services/messaging/imports/DESIGN.md has their order. */
import type { ImportCounts } from '@holdfast/api/contract/imports'
import { allowed } from '@holdfast/api/contract/policy'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import { directKeyOf, groupKeyOf } from '../direct-pairs.ts'
import type { ChannelRecord } from '../directory.ts'
import { facilitySettings } from '../facility-settings.ts'
import { type ImportedEntry, storeEntries } from '../imports/import-entries.ts'
import { isUnfinishedImport, notImportedSql, unfinishedArchivedAt } from '../imports/imported.ts'
import { messageKey, seqOf } from '../keys.ts'
import { storeSetting } from '../store-setting.ts'
import { demandDirectSize, findOrCreateDirect, insertChannel, insertMember, nameFree } from './channels.ts'
import { joinDefaultChannels } from './default-channels.ts'
import { storeReceipt } from './messages.ts'
import { insertPerson, personOf } from './people.ts'

/** A job outlives the session that started it, so each of its commands checks the role again. */
function demandImporter({ directory }: Applying, { id, name }: Actor): void {
  const person = directory.people.get(id)
  if (person?.status !== 'active' || !allowed('imports.start', person.role))
    refuse('forbidden', `${name} is no longer an active owner. Another owner can resume the import.`)
}

interface Start {
  id: string
  fileName: string
  bytes: number
  matchPeople: boolean
  source: string
}

const start: Handler<Start> = (applying, { id, fileName, bytes, matchPeople, source }, actor) => {
  demandImporter(applying, actor)
  const detail = { name: fileName, bytes, matchPeople, source }
  applying.audit(actor, { action: 'import.started', target: id, detail })
}

interface End {
  id: string
  fileName: string
  state: 'done' | 'failed' | 'cancelled'
  counts: ImportCounts | null
  skipped: number
}

const endActions = { done: 'import.finished', failed: 'import.failed', cancelled: 'import.cancelled' }

const end: Handler<End> = (applying, { id, fileName, state, counts, skipped }, actor) => {
  const added = Object.fromEntries(Object.entries(counts ?? {}).map(([kind, count]) => [kind, count.added]))
  const action = endActions[state] ?? refuse('bad-request', 'The state of the import is unknown.')
  applying.audit(actor, { action, target: id, detail: { name: fileName, added, skipped } })
}

export interface ImportedPerson {
  id: string
  name: string
  displayName: string
  /** `lookHash` of the name. */
  look: string
  isSuspended: boolean
}

/** `id`: the id that the user would have had as a new person. */
export interface ImportMatch {
  id: string
  personId: string
}

const addPeople: Handler<{ importId: string; people: ImportedPerson[] }> = (applying, p, actor) => {
  demandImporter(applying, actor)
  for (const { id, name, displayName, look, isSuspended } of p.people) {
    if (applying.directory.people.has(id)) continue
    const account = { name, displayName, role: 'member', kind: 'person' } as const
    insertPerson(applying, { id, look, ...account, passwordHash: null, mustChange: false })
    if (isSuspended) {
      applying.run("UPDATE person SET status = 'suspended' WHERE id = ?", id)
      applying.changed('person', id)
    }
    const channels = isSuspended ? [] : joinDefaultChannels(applying, id)
    applying.audit(actor, {
      action: 'person.added',
      target: id,
      detail: {
        ...account,
        import: p.importId,
        ...(isSuspended && { status: 'suspended' }),
        ...(channels.length > 0 && { channels }),
      },
    })
  }
}

/** Remembered, so that a later import gives the user's messages to the same person and does not double them. */
const matchPeople: Handler<{ importId: string; matches: ImportMatch[] }> = (applying, p, actor) => {
  demandImporter(applying, actor)
  const matches = { ...applying.directory.settings.get('import.matches') }
  for (const { id, personId } of p.matches) {
    if (Object.hasOwn(matches, id)) continue
    const detail = { name: personOf(applying, personId).name, import: p.importId }
    matches[id] = personId
    applying.audit(actor, { action: 'import.person-matched', target: personId, detail })
  }
  storeSetting(applying, 'import.matches', matches)
}

export type ImportedChannel =
  | { id: string; kind: 'open' | 'group'; name: string; topic: string }
  | { id: string; kind: 'direct'; people: string[] }

/** The key by which the state finds the one direct conversation of these people. */
export function directKeyOfAll(people: readonly string[]): string {
  const [a = '', b = a] = people
  return people.length > 2 ? groupKeyOf(people) : directKeyOf(a, b)
}

const addChannels: Handler<{ importId: string; channels: ImportedChannel[] }> = (applying, p, actor) => {
  demandImporter(applying, actor)
  const retentionDays = facilitySettings(applying.directory).defaultRetentionDays
  for (const channel of p.channels) {
    const { id } = channel
    if (applying.directory.channels.has(id)) continue
    if (channel.kind === 'direct') {
      const people = channel.people.toSorted()
      demandDirectSize(people.length)
      findOrCreateDirect(applying, { id, people, retentionDays, directKey: directKeyOfAll(people) }, actor)
      continue
    }
    const { kind, name, topic } = channel
    nameFree(applying, name)
    insertChannel(applying, { id, kind, name, topic, directKey: null, retentionDays }, actor.id)
    applying.run('UPDATE channel SET archivedAt = ? WHERE id = ?', unfinishedArchivedAt, id)
    applying.changed('channel', id)
    const detail = { name, kind, members: [], groups: [], retentionDays, import: p.importId }
    applying.audit(actor, { action: 'channel.created', target: id, detail })
  }
}

const addEntries: Handler<{ entries: ImportedEntry[] }> = (applying, { entries }, actor) => {
  demandImporter(applying, actor)
  return storeEntries(applying, entries, actor)
}

export interface FinishedChannel {
  id: string
  /** Ids of the people to add; `managers` are among them. */
  members: string[]
  managers: string[]
  isArchived: boolean
}

const finishChannels: Handler<{ importId: string; channels: FinishedChannel[] }> = (applying, p, actor) => {
  demandImporter(applying, actor)
  const { directory } = applying
  for (const { id, members, managers, isArchived } of p.channels) {
    const channel = directory.channels.get(id) ?? refuse('not-found', 'There is no such channel.')
    const isUnfinished = isUnfinishedImport(channel)
    // A private channel that is in use may hold messages that the source never had. Only its managers disclose those.
    const added = (isUnfinished || channel.kind === 'open' ? members : []).filter((personId) => {
      const person = directory.people.get(personId)
      return person !== undefined && person.status !== 'erased' && !channel.members.has(person.no)
    })
    for (const each of added) insertMember(applying, id, each, managers.includes(each) ? 'manager' : 'member')
    if (isUnfinished)
      applying.run('UPDATE channel SET archivedAt = ? WHERE id = ?', isArchived ? applying.at : null, id)
    applying.changed('channel', id)
    markImportedAsRead(applying, directory.channels.get(id) ?? channel, isUnfinished)
    if (added.length > 0)
      applying.audit(actor, {
        action: 'channel.members-added',
        target: id,
        detail: { name: channel.name, members: added, groups: [], import: p.importId },
      })
  }
}

/** Moves the receipts of each member to the end, unless that would hide an unread message that was not imported. */
function markImportedAsRead(
  applying: Applying,
  { no, head, members }: ChannelRecord,
  isAllImported: boolean,
) {
  const readSql = 'SELECT read FROM mark WHERE channelNo = ? AND personNo = ?'
  const behind = [...members.keys()]
    .sort((a, b) => a - b)
    .map((personNo) => ({ personNo, read: applying.get<{ read: number }>(readSql, no, personNo)?.read ?? 0 }))
    .filter(({ read }) => read < head)
  if (behind.length === 0) return
  const oldest = behind.reduce((min, { read }) => Math.min(min, read), head)
  const last = isAllImported
    ? undefined
    : applying.get<{ key: number; sender: number }>(
        `SELECT key, sender FROM message WHERE key > ? AND key <= ? AND kind = 0 AND body <> '' AND ${notImportedSql} ORDER BY key DESC LIMIT 1`,
        messageKey(no, oldest),
        messageKey(no, head),
      )
  const receipts = behind
    .filter(
      ({ personNo, read }) =>
        last === undefined || read >= seqOf(last.key) - Number(last.sender === personNo),
    )
    .map(({ personNo }) => ({ channelNo: no, personNo, delivered: head, read: head, authors: [] }))
  for (const mark of receipts) storeReceipt(applying, mark)
  if (receipts.length > 0) applying.effects.push({ e: 'marks', marks: receipts })
}

export const importHandlers = {
  'import.start': { apply: start, by: 'person' },
  'import.addPeople': { apply: addPeople, by: 'person' },
  'import.matchPeople': { apply: matchPeople, by: 'person' },
  'import.addChannels': { apply: addChannels, by: 'person' },
  'import.addEntries': { apply: addEntries, by: 'person' },
  'import.finishChannels': { apply: finishChannels, by: 'person' },
  'import.end': { apply: end, by: 'node' },
} satisfies Handlers
