import { statSync } from 'node:fs'
import { join } from 'node:path'
import { newId } from '../../apps/node/src/platform/random.ts'
import { commandTypes, type ReceiptsCommand } from '../../apps/node/src/state/commands.ts'
import { operationText } from '../../apps/node/src/state/operations/codec.ts'
import type { ReceiptRow } from '../../apps/node/src/state/receipt-row.ts'
import { newSessionToken } from '../../apps/node/src/trust/tokens.ts'
import { changeClusterDb } from '../../apps/node/test/node-process.ts'
import { MessageIds } from '../driver/message-id.ts'
import { commandText, withStoppedNode } from '../lib/stopped-node.ts'
import { addPagers } from '../paging/add-pagers.ts'
import {
  type Channel,
  type ConversationKind,
  conversations,
  devicesPerPerson,
  type Person,
  peoplePerPager,
  type Random,
} from './model.ts'

const weeks = 52
const weekMs = 7 * 86_400_000
const maxBatchMessages = 50_000
const distinctTexts = 50_000

export interface Population {
  people: Person[]
  channels: Channel[]
  /** By person index: the text of one of their stored messages, which a search must find. */
  written: string[]
  /** Size of cluster.db before the history. */
  emptyBytes: number
}

/** Applies people, channels and a year of read messages directly to the state machine of a stopped node. */
export function populate(
  dataDirectory: string,
  size: { people: number; history: number },
  random: Random,
): Population {
  const yearAgo = Date.now() - weeks * weekMs
  // The state's time never goes back, and `holdfast init` has set it to today.
  changeClusterDb(dataDirectory, 'UPDATE applied SET at = ?', yearAgo)
  const people = Array.from(
    { length: size.people },
    (_, index): Person => ({ index, id: newId('p'), name: `person-${index}`, tokens: [], channels: [] }),
  )
  const channels = addDirectory(dataDirectory, people, yearAgo)
  const emptyBytes = statSync(join(dataDirectory, 'cluster.db')).size
  const written = addHistory(dataDirectory, people, { count: size.history, from: yearAgo }, random)
  addSessions(dataDirectory, people)
  const owners = people.filter(({ index }) => index % peoplePerPager === 1)
  const pagers = addPagers(
    dataDirectory,
    owners.map(({ name, tokens }) => ({ name, secret: tokens[0]! })),
  )
  for (const [i, { secret, topic }] of pagers.entries())
    owners[i]!.pager = { password: secret, topic: topic! }
  return { people, channels, written, emptyBytes }
}

const actorOf = ({ id, name }: { id: string; name: string }) => ({ id, name, remote: '' })

function memberLists(kind: ConversationKind, people: Person[]): Person[][] {
  if (kind === 'direct')
    return people.flatMap((person) =>
      [1, 7].map((step) => [person, people[(person.index + step) % people.length]!]),
    )
  const count = Math.max(1, Math.round(people.length / conversations[kind].size))
  // Projects cut across teams and departments.
  const listOf = ({ index }: Person) =>
    kind === 'project' ? index % count : Math.floor((index * count) / people.length)
  return [...Map.groupBy(people, listOf).values()]
}

function addDirectory(dataDirectory: string, people: Person[], at: number): Channel[] {
  return withStoppedNode(dataDirectory, ({ directory }, apply) => {
    const owner = actorOf([...directory.people.values()].find(({ role }) => role === 'owner')!)
    const account = { role: 'member', kind: 'person', passwordHash: null, mustChange: false }
    apply(
      people.map(({ id, name }) =>
        commandText('person.add', owner, { ...account, id, name, displayName: name }),
      ),
      at,
    )
    const channels = (Object.keys(conversations) as ConversationKind[]).flatMap((kind) =>
      memberLists(kind, people).map((members): Channel => ({ id: newId('c'), no: 0, kind, members })),
    )
    const group = { kind: 'group', topic: '', directKey: null, retentionDays: null, groups: [] }
    const commands = channels.flatMap(({ id, kind, members }, n) => {
      const ids = members.map((member) => member.id)
      return kind === 'direct'
        ? commandText('channel.direct', actorOf(members[0]!), { id, people: ids, retentionDays: null })
        : [
            commandText('channel.create', owner, { ...group, id, name: `${kind}-${n}`, members: ids }),
            commandText('channel.setMemberRole', owner, { id, person: ids[0], role: 'manager' }),
            commandText('channel.leave', owner, { id }),
          ]
    })
    apply(commands, at)
    for (const channel of channels) {
      channel.no = directory.channels.get(channel.id)!.no
      for (const member of channel.members) member.channels.push(channel)
    }
    return channels
  })
}

function addHistory(
  dataDirectory: string,
  people: Person[],
  { count, from }: { count: number; from: number },
  random: Random,
): string[] {
  return withStoppedNode(dataDirectory, ({ directory }, apply) => {
    const texts = Array.from({ length: Math.min(count, distinctTexts) }, () => random.text())
    const ids = new MessageIds()
    const written: string[] = []
    const heads = new Map<number, number>()
    const numberOf = ({ id }: Person) => directory.people.get(id)!.no
    const batchMessages = Math.min(maxBatchMessages, Math.max(people.length, Math.ceil(count / weeks)))
    for (let done = 0; done < count; done += batchMessages) {
      const length = Math.min(batchMessages, count - done)
      const batch = Array.from({ length }, (_, i) => {
        // In the order of senders, so that the batch works within SQLite's page cache.
        const person = people[Math.floor((i * people.length) / length)]!
        const [channelNo, body] = [random.channelOf(person).no, random.pick(texts)]
        written[person.index] ??= body
        heads.set(channelNo, (heads.get(channelNo) ?? 0) + 1)
        return operationText({
          name: 'send',
          channelNo,
          personNo: numberOf(person),
          clientId: ids.next(),
          target: null,
          body,
          priority: 0,
        })
      })
      apply(batch, from + Math.floor((done / count) * weeks * weekMs))
    }
    const receiptsOf = (person: Person): ReceiptsCommand => [
      commandTypes.marks,
      person.channels.map(
        ({ no }): ReceiptRow => [no, numberOf(person), heads.get(no) ?? 0, heads.get(no) ?? 0],
      ),
    ]
    apply(people.map((person) => JSON.stringify(receiptsOf(person))))
    return written
  })
}

function addSessions(dataDirectory: string, people: Person[]): void {
  const session = { deviceId: null, userAgent: 'bench', remote: '127.0.0.1', expiresAt: Date.now() + weekMs }
  const commands = people.flatMap((person) =>
    Array.from({ length: devicesPerPerson }, () => {
      const { token, hash } = newSessionToken()
      person.tokens.push(token)
      return commandText('session.create', actorOf(person), {
        ...session,
        id: newId('s'),
        personId: person.id,
        tokenHash: hash,
      })
    }),
  )
  withStoppedNode(dataDirectory, (_, apply) => apply(commands))
}
