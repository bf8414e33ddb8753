/** The load of `idle-alarms`: 5 equal groups of open alarms, each in its own channel, and programs with daily heartbeats. */
import { hash } from 'node:crypto'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { newId } from '../../apps/node/src/platform/random.ts'
import { type Operation, operationText } from '../../apps/node/src/state/operations/codec.ts'
import { BenchError } from '../lib/bench-error.ts'
import { adminName } from '../lib/holdfast.ts'
import { commandText, withStoppedNode } from '../lib/stopped-node.ts'
import type { TrpcClient } from '../lib/trpc.ts'

export interface Load {
  alarms: number
  /** Each covers 1 source. At most 50. */
  silences: number
  heartbeats: number
}

const dayMs = 86_400_000
const [sourceCount, fillBatch] = [50, 500]

/** By channel name: the condition of its alarms. The node itself posts the escalations of the overdue ones. */
const groups: Record<string, (alarm: AlarmView) => boolean> = {
  waiting: ({ remainingMs, standby }) => remainingMs > 0 && !standby,
  overdue: ({ remainingMs, step }) => remainingMs === 0 && step === 1,
  escalations: ({ step }) => step === 1,
  silenced: ({ silencedUntil }) => silencedUntil !== undefined,
  duty: ({ onDuty }) => onDuty?.length === 1,
}

const groupSize = ({ alarms }: Load): number => Math.ceil(alarms / Object.keys(groups).length)

export function populate(dataDirectory: string, load: Load): void {
  withStoppedNode(dataDirectory, ({ directory }, apply) => {
    const admin = directory.personNamed(adminName)!
    const command = (name: string, payload: object) =>
      commandText(name, { id: admin.id, name: adminName, remote: '' }, payload)
    const fill = (count: number, textOf: (n: number) => string) => {
      for (let first = 0; first < count; first += fillBatch)
        apply(Array.from({ length: Math.min(fillBatch, count - first) }, (_, n) => textOf(first + n)))
    }
    const channelId = (name: string) => directory.findChannel(name)!.id
    const program = (name: string, channels: string[]) => ({
      ...{ id: newId('p'), name, displayName: name, can: ['post'], networks: [] },
      channels: channels.map(channelId),
      token: { id: newId('s'), hash: hash('sha256', newId('s')), lifeMs: null },
    })
    const operation = (
      channel: string,
      personNo: number,
      fields: Pick<Operation, 'name' | 'clientId'> & Partial<Operation>,
    ) =>
      operationText({
        channelNo: directory.findChannel(channel)!.no,
        personNo,
        target: null,
        body: '',
        priority: 0,
        ...fields,
      })
    const sourceOf = (n: number) => directory.personNamed(`sensor-${n}`)!

    const usual = { kind: 'group', topic: '', directKey: null, retentionDays: null, members: [], groups: [] }
    apply(
      [...Object.keys(groups), 'equipment'].map((name) =>
        command('channel.create', { ...usual, id: newId('c'), name }),
      ),
    )
    const sourceChannels = Object.keys(groups).filter((name) => name !== 'escalations')
    fill(sourceCount, (n) => command('token.create', program(`sensor-${n}`, sourceChannels)))
    fill(load.heartbeats, (n) =>
      command('token.createWithHeartbeat', {
        ...program(`device-${n}`, ['equipment']),
        expectEveryMs: dayMs,
      }),
    )
    const steps = [{ afterMs: 0, people: [], channels: [channelId('escalations')] }]
    const [role, newSender] = [newId('dr'), { id: newId('p'), name: 'holdfast-alarms' }]
    apply([
      ...sourceChannels.map((name) =>
        command('alarmPolicy.set', { channel: channelId(name), steps, newSender }),
      ),
      command('duty.create', {
        id: role,
        name: 'Electrician',
        handle: 'electrician',
        channel: channelId('duty'),
        timeZone: 'UTC',
        ringFirst: true,
      }),
      operation('duty', admin.no, { name: 'takeDuty', clientId: 'take', data: { role, until: null } }),
    ])
    fill(load.silences, (n) =>
      operation('silenced', admin.no, {
        name: 'silence',
        clientId: `silence-${n}`,
        data: { source: sourceOf(n).id, forMs: dayMs, reason: 'Overhaul' },
      }),
    )
    for (const channel of sourceChannels)
      fill(groupSize(load), (n) =>
        operation(channel, sourceOf(n % ((channel === 'silenced' && load.silences) || sourceCount)).no, {
          name: 'send',
          clientId: `${channel}-${n}`,
          body: `Pump ${n} is hot`,
          priority: 2,
          data: {
            ack: { withinMs: channel === 'overdue' ? 1000 : dayMs, from: 'any' },
            alarmKey: `pump-${n}`,
          },
        }),
      )
  })
}

/** @throws BenchError unless each group is complete, and its newest alarms are in its condition */
export async function verify(admin: TrpcClient, load: Load): Promise<void> {
  for (const [channel, isInCondition] of Object.entries(groups)) {
    const { alarms, total } = await admin.query<{ alarms: AlarmView[]; total: number }>('alarms.list', {
      channel,
    })
    if (total !== groupSize(load)) throw new BenchError(`#${channel} has ${total} open alarms`)
    const wrong = alarms.find((alarm) => !isInCondition(alarm))
    if (wrong && (channel !== 'silenced' || load.silences > 0))
      throw new BenchError(`an alarm in #${channel} is in another condition: ${JSON.stringify(wrong)}`)
  }
}
