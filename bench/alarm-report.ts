// `npm run bench -- alarm-report`: response time of the report over a year of alarms.
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import type { AlarmReport } from '@holdfast/api/contract/alarm-report-view'
import { newId } from '../apps/node/src/platform/random.ts'
import { type Operation, operationText } from '../apps/node/src/state/operations/codec.ts'
import { BenchError } from './lib/bench-error.ts'
import { printGoals } from './lib/goals.ts'
import { adminName, initHoldfast, startHoldfast } from './lib/holdfast.ts'
import { describeMachine } from './lib/machine.ts'
import { integer, printMachine, printTable, writeReport } from './lib/report.ts'
import { commandText, withStoppedNode } from './lib/stopped-node.ts'
import { Workspace } from './lib/workspace.ts'

const goal = { alarms: 100_000, ms: 1000 }
const [channelCount, sourceCount, escalateEvery, fillBatch] = [20, 50, 10, 500]
const spanMs = 360 * 86_400_000
const ack = { withinMs: 300_000, from: 'any' }

const options = parseArgs({
  options: {
    alarms: { type: 'string', default: String(goal.alarms) },
    rounds: { type: 'string', default: '5' },
  },
}).values
const alarms = Number(options.alarms)

/** Every alarm passes through the state machine and is acknowledged. `writtenAt` spreads them over the year. */
function fill(dataDirectory: string): void {
  withStoppedNode(dataDirectory, ({ directory }, apply) => {
    const admin = directory.personNamed(adminName)!
    const command = (name: string, payload: object) =>
      commandText(name, { id: admin.id, name: adminName, remote: '' }, payload)
    const sources = Array.from({ length: sourceCount }, () => newId('p'))
    const channels = Array.from({ length: channelCount }, () => newId('c'))
    const [target, newSender] = [newId('c'), { id: newId('p'), name: 'holdfast-alarms' }]
    const account = { role: 'member', kind: 'service', passwordHash: null, mustChange: false }
    const usual = {
      kind: 'group',
      topic: '',
      directKey: null,
      retentionDays: null,
      members: sources,
      groups: [],
    }
    apply([
      ...sources.map((id, n) =>
        command('person.add', { ...account, id, name: `sensor-${n}`, displayName: `Sensor ${n}` }),
      ),
      ...[...channels, target].map((id, n) =>
        command('channel.create', { ...usual, id, name: `plant-${n}` }),
      ),
      command('alarmPolicy.set', {
        channel: channels[0],
        steps: [{ afterMs: 0, people: [], channels: [target] }],
        newSender,
      }),
    ])
    const operation = (
      channel: string,
      from: string,
      fields: Partial<Operation> & Pick<Operation, 'clientId'>,
    ) => {
      const [channelNo, personNo] = [directory.channels.get(channel)!.no, directory.people.get(from)!.no]
      return operationText({
        name: 'send',
        channelNo,
        personNo,
        target: null,
        body: 'Pump is hot',
        priority: 2,
        ...fields,
      })
    }
    const startAt = Date.now() - spanMs
    const lifecycle = (n: number): string[] => {
      const [channel, from] = [channels[n % channelCount]!, sources[n % sourceCount]!]
      const id = `alarm-${String(n).padStart(30, '0')}`
      const writtenAt = startAt + Math.floor((n / alarms) * spanMs)
      const copy = { clientId: id, writtenAt, data: { ack, escalates: { channel, from, id, step: 1 } } }
      const answer = {
        clientId: id,
        body: '',
        queued: { from, id },
        writtenAt: writtenAt + ((n * 7919) % ack.withinMs),
      }
      return [
        operation(channel, from, { clientId: id, writtenAt, data: { ack } }),
        ...(n % escalateEvery === 0 ? [operation(target, newSender.id, copy)] : []),
        operation(channel, admin.id, { name: 'acknowledge', ...answer }),
      ]
    }
    for (let first = 0; first < alarms; first += fillBatch)
      apply(
        Array.from({ length: Math.min(fillBatch, alarms - first) }, (_, n) => first + n).flatMap(lifecycle),
      )
  })
}

using workspace = new Workspace()
const machine = describeMachine(workspace.directory('node'))
printMachine(machine)
const data = initHoldfast(workspace.directory('data'))
fill(data.directory)
await using node = await startHoldfast(data)

// The node indexes the new messages on the search thread first.
while (((await node.admin.query('messages.search', { text: 'idle' })) as { lag: number }).lag > 0)
  await sleep(1000)

const rows: { round: number; ms: number }[] = []
for (let round = 1; round <= Number(options.rounds); round++) {
  const startedAt = performance.now()
  const { total } = (await node.admin.query('alarms.report', {
    days: 366,
    timeZone: 'Europe/Berlin',
  })) as AlarmReport
  rows.push({ round, ms: performance.now() - startedAt })
  if (
    total.alarms !== alarms ||
    total.acknowledged !== alarms ||
    total.escalated !== Math.ceil(alarms / escalateEvery)
  )
    throw new BenchError(`the report has wrong totals: ${JSON.stringify(total)}`)
}
printTable(`Report over ${integer(alarms)} alarms and 366 days`, rows, [
  { title: 'round', value: ({ round }) => String(round) },
  { title: 'ms', value: ({ ms }) => integer(ms) },
])
const slowestMs = Math.max(...rows.map(({ ms }) => ms))
printGoals([
  {
    goal: `the slowest report over ${integer(goal.alarms)} alarms takes ≤ ${integer(goal.ms)} ms`,
    value: `${integer(slowestMs)} ms`,
    reached: alarms === goal.alarms ? slowestMs <= goal.ms : null,
  },
])
writeReport('alarm-report', { machine, alarms, rows })
