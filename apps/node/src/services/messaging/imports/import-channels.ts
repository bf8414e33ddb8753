/** Creates the channels and direct conversations of an export, and gives them their members once the history is complete. */
import { allowed } from '@holdfast/api/contract/policy'
import { directKeyOfAll, type FinishedChannel, type ImportedChannel } from '../../../state/apply/imports.ts'
import { directChannelId } from '../../../state/direct-pairs.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import { isUnfinishedImport } from '../../../state/imports/imported.ts'
import { FreeNames, importedId } from './import-names.ts'
import type { PlannedPeople } from './import-people.ts'
import { type ImportRun, inChunks } from './import-run.ts'
import type { StagedChannel } from './staged-export.ts'

const channelsPerCommand = 50
/** A command ends with the channel that reaches this number of members. */
const membersPerCommand = 500

/** Channel ids by the index of the staged channel; null: it is skipped. In a dry run, new channels are not in the directory. */
export type PlannedChannels = (string | null)[]

export async function importChannels(run: ImportRun, people: PlannedPeople): Promise<PlannedChannels> {
  const { staged, directory, report, baseline } = run
  const existing = [...directory.channels.values()]
  const names = await FreeNames.of(
    existing.flatMap(({ name }) => name ?? []),
    staged.channels.flatMap(({ name }) => name ?? []),
  )
  const directIds = directIdsOf(directory)
  const isNew = (channel: ChannelRecord | undefined) => baseline.heads[channel?.no ?? 0] === undefined
  const created: ImportedChannel[] = []

  const planDirect = ({ index, label }: StagedChannel): string | null => {
    const members = staged.members(index).flatMap(({ person }) => people[person]?.id ?? [])
    const key = directKeyOfAll(members)
    const known = directory.channels.get(directIds.get(key) ?? '')
    if (known === undefined && !members.every((id) => mayRead(directory.people.get(id)))) {
      const reason = 'A member was erased, or has a role that cannot read messages.'
      report.add('skipped', `direct conversation ${label}`, reason)
      return null
    }
    report.count('directConversations', isNew(known))
    if (known !== undefined) return known.id
    const [a = '', b = a] = members
    const id = members.length > 2 ? importedId('c', '', key) : directChannelId(a, b)
    created.push({ id, kind: 'direct', people: members })
    return id
  }

  const planNamed = async ({ key, label, name: wanted, topic }: StagedChannel, kind: 'open' | 'group') => {
    const id = importedId('c', run.source, key)
    const known = directory.channels.get(id)
    const name = known?.name ?? (await names.take(wanted ?? 'channel')).name
    if (known === undefined) created.push({ id, kind, name, topic })
    else if (known.kind === 'open' && kind !== 'open') {
      const reason = `It is private in this export, but an earlier import created ${name} as an open channel.`
      report.add('skipped', `channel ${label}`, reason)
      return null
    }
    report.count('channels', isNew(known))
    if (isNew(known) && name !== wanted)
      report.add(
        'changed',
        `channel ${label}`,
        `Imported as ${name}, because the name or a look-alike is taken.`,
      )
    return id
  }

  const planned: PlannedChannels = []
  for (const channel of staged.channels) {
    planned.push(channel.kind === 'direct' ? planDirect(channel) : await planNamed(channel, channel.kind))
    if (channel.index % channelsPerCommand === 0) await run.pause()
  }
  for (const channels of inChunks(created, channelsPerCommand))
    await run.writer?.propose('import.addChannels', { importId: run.id, channels })
  // Somebody may have opened one of the direct conversations meanwhile, under another id.
  const stored = directIdsOf(directory)
  const actualIds = new Map(
    created.flatMap((each) =>
      each.kind === 'direct' ? [[each.id, stored.get(directKeyOfAll(each.people))]] : [],
    ),
  )
  return planned.map((id) => actualIds.get(id ?? '') ?? id)
}

const directIdsOf = ({ channels }: Directory) =>
  new Map([...channels.values()].map(({ directKey, id }) => [directKey, id]))

/** Undefined: the import creates the person, as a member. */
const mayRead = (person: PersonRecord | undefined): boolean =>
  person === undefined || (person.status !== 'erased' && allowed('frame.sync', person.role))

export async function finishChannels(
  run: ImportRun,
  people: PlannedPeople,
  ids: PlannedChannels,
): Promise<void> {
  let channels: FinishedChannel[] = []
  let members = 0
  const flush = async () => {
    await run.writer?.propose('import.finishChannels', { importId: run.id, channels })
    await run.pause()
    channels = []
    members = 0
  }
  for (const channel of run.staged.channels) {
    const id = ids[channel.index]
    if (id == null) continue
    const added = channel.kind === 'direct' ? [] : newMembers(run, people, { ...channel, id })
    channels.push({
      id,
      members: added.map((member) => member.id),
      managers: added.filter(({ isManager }) => isManager).map((member) => member.id),
      isArchived: channel.isArchived,
    })
    members += Math.max(added.length, run.directory.channels.get(id)?.members.size ?? 0)
    if (channels.length === channelsPerCommand || members >= membersPerCommand) await flush()
  }
  if (channels.length > 0) await flush()
}

/** After a channel's first import, its membership here takes precedence: a later export must not undo a removal. */
function newMembers(
  { staged, directory, baseline, report }: ImportRun,
  people: PlannedPeople,
  { id, index, label }: StagedChannel & { id: string },
): { id: string; isManager: boolean }[] {
  const channel = directory.channels.get(id)
  const isFirstImport = channel === undefined || isUnfinishedImport(channel)
  const isNewChannel = baseline.heads[channel?.no ?? 0] === undefined
  return staged.members(index).flatMap(({ person: personIndex, isManager }) => {
    const { id: personId = '', name } = people[personIndex] ?? {}
    const person = directory.people.get(personId)
    const isNewPerson = person === undefined || person.no > baseline.lastPersonNo
    const skip = (reason: string) => {
      report.add('skipped', `member ${name} of ${label}`, reason)
      return []
    }
    if (person !== undefined && channel?.members.has(person.no)) {
      report.count('memberships', isNewChannel || isNewPerson)
      return []
    }
    if (!mayRead(person)) return skip('The person was erased, or has a role that cannot read messages.')
    if (!isFirstImport && !(isNewPerson && channel.kind === 'open'))
      return skip('An earlier import created the channel. One of its managers can add the person.')
    report.count('memberships', true)
    return { id: personId, isManager }
  })
}
