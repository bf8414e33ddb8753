import { newId } from '../../apps/node/src/platform/random.ts'
import { operationText } from '../../apps/node/src/state/operations/codec.ts'
import { newSessionToken } from '../../apps/node/src/trust/tokens.ts'
import type { Member } from '../driver/plan.ts'
import { commandText, withStoppedNode } from '../lib/stopped-node.ts'

const batchPeople = 100
const batchMessages = 1000
const otherMessages = 100
const dayMs = 86_400_000
const roomAddress = 'everybody'

/**
 * Puts people with an open session each into one channel of a stopped node. The commands go straight into the node's own state machine:
 * thousands of passwords would take minutes.
 * @param messages short messages that the people have written in turn
 * @param others the names of further channels of the same people, each with `otherMessages` messages
 */
export function fillChannel(
  dataDirectory: string,
  count: number,
  messages = 0,
  others: readonly string[] = [],
): { members: Member[]; roomAddress: string; channelId: string } {
  return withStoppedNode(dataDirectory, (machine, applyTexts) => {
    const owner = [...machine.directory.people.values()].find(({ role }) => role === 'owner')
    const actor = { id: owner?.id ?? '', name: owner?.name ?? '', remote: '' }
    const apply = (commands: [name: string, payload: unknown][]) =>
      applyTexts(commands.map(([name, payload]) => commandText(name, actor, payload)))
    const people = Array.from({ length: count }, (_, i) => ({ id: newId('p'), name: `listener-${i}` }))
    const members: Member[] = []
    for (let from = 0; from < count; from += batchPeople)
      apply(
        people.slice(from, from + batchPeople).flatMap(({ id, name }): [string, unknown][] => {
          const { token, hash } = newSessionToken()
          members.push({ name, secret: token })
          const person = { id, name, displayName: name, role: 'member', kind: 'person', passwordHash: null }
          const session = { id: newId('s'), personId: id, tokenHash: hash, deviceId: null }
          return [
            ['person.add', { ...person, mustChange: false }],
            [
              'session.create',
              { ...session, userAgent: 'bench', remote: '127.0.0.1', expiresAt: Date.now() + dayMs },
            ],
          ]
        }),
      )
    const ids = people.map(({ id }) => id)
    const addChannel = (name: string, total: number): string => {
      const channel = { id: newId('c'), kind: 'group', name, topic: '', directKey: null }
      apply([['channel.create', { ...channel, retentionDays: null, groups: [], members: ids }]])
      const channelNo = machine.directory.channels.get(channel.id)?.no ?? 0
      const messageText = (n: number) => {
        const personNo = machine.directory.people.get(ids[n % count] ?? '')?.no ?? 0
        const body = `Pump ${n} is running at the expected pressure, ${name}.`
        return operationText({
          name: 'send',
          channelNo,
          personNo,
          clientId: `${name}-${n}`,
          target: null,
          body,
          priority: 0,
        })
      }
      for (let from = 0; from < total; from += batchMessages) {
        const texts = Array.from({ length: Math.min(batchMessages, total - from) }, (_, i) =>
          messageText(from + i),
        )
        applyTexts(texts)
      }
      return channel.id
    }
    for (const name of others) addChannel(name, otherMessages)
    return { members, roomAddress, channelId: addChannel(roomAddress, messages) }
  })
}
