// `npm run bench -- people`: the node's processor time for a change to 1 person, in a small and a large facility.
import { readdirSync, readFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { newId } from '../apps/node/src/platform/random.ts'
import { printGoals } from './lib/goals.ts'
import { adminName, initHoldfast, startHoldfast } from './lib/holdfast.ts'
import { describeMachine } from './lib/machine.ts'
import { integer, printMachine, printTable, writeReport } from './lib/report.ts'
import { commandText, withStoppedNode } from './lib/stopped-node.ts'
import { Workspace } from './lib/workspace.ts'

const goal = { small: 2000, large: 20_000, ratio: 1.2 }
const callsPerRound = 20
const fillBatch = 500

const options = parseArgs({
  options: {
    small: { type: 'string', default: String(goal.small) },
    large: { type: 'string', default: String(goal.large) },
    rounds: { type: 'string', default: '9' },
  },
}).values
const [small, large] = [Number(options.small), Number(options.large)]
const [channel, group] = [newId('c'), newId('g')]

/** Everybody has a device and a session, and is in the default channel and in a group with its own channel. */
function fill(dataDirectory: string, people: number): void {
  withStoppedNode(dataDirectory, ({ directory }, apply) => {
    const actor = { id: directory.personNamed(adminName)!.id, name: adminName, remote: '' }
    const command = (name: string, payload: object) => commandText(name, actor, payload)
    const usual = { topic: '', directKey: null, retentionDays: null, members: [] }
    apply([
      command('group.create', { id: group, name: 'crew', description: '', members: [] }),
      command('channel.create', { ...usual, id: newId('c'), name: 'crew', kind: 'group', groups: [group] }),
      command('channel.create', { ...usual, id: channel, name: 'everyone', kind: 'open', groups: [] }),
      command('channel.setDefault', { id: channel, isDefault: true, addEveryone: false }),
    ])
    const account = { role: 'member', kind: 'person', passwordHash: null, mustChange: false }
    const device = { name: 'phone', platform: '', publicKey: '{}', certificate: null }
    const session = { deviceId: null, userAgent: '', remote: '', expiresAt: Date.now() + 86_400_000 }
    for (let first = 0; first < people; first += fillBatch) {
      const members = Array.from({ length: Math.min(fillBatch, people - first) }, () => newId('p'))
      apply([
        ...members.flatMap((id, n) => [
          command('person.add', {
            ...account,
            id,
            name: `user-${first + n}`,
            displayName: `User ${first + n}`,
          }),
          command('device.enrol', { ...device, id: newId('d'), personId: id, thumbprint: id }),
          command('session.create', { ...session, id: newId('s'), personId: id, tokenHash: id }),
        ]),
        command('group.addMembers', { id: group, members }),
      ])
    }
  })
}

/** Of all threads. The clock ticks of /proc/PID/stat are too coarse for a round. */
const cpuMs = (pid: number): number =>
  readdirSync(`/proc/${pid}/task`).reduce(
    (sum, task) =>
      sum + Number.parseInt(readFileSync(`/proc/${pid}/task/${task}/schedstat`, 'latin1'), 10) / 1e6,
    0,
  )

const membership = (id: string) => (person: string) => ({ id, members: [person], omitMembers: true })
const changes: Record<string, (id: string, name: string) => object> = {
  'people.addMany': (id, name) => ({ people: [{ id, name }] }),
  'groups.addMembers': membership(group),
  'channels.removeMembers': membership(channel),
  'people.suspend': (id) => ({ id }),
}
const pages: Record<string, object> = {
  'people.list': {},
  'channels.members': { id: channel },
  'messages.receipts': { channel },
}
const procedures = Object.keys({ ...changes, ...pages })

using workspace = new Workspace()
const machine = describeMachine(workspace.directory('node'))
printMachine(machine)
function prepare(name: string, people: number) {
  const data = initHoldfast(workspace.directory(name))
  fill(data.directory, people)
  return data
}
const [smallData, largeData] = [prepare('small', small), prepare('large', large)]
await using smallNode = await startHoldfast(smallData)
await using largeNode = await startHoldfast(largeData)

// The nodes take turns, so that other load affects both. Round 0 warms up and builds the indexes.
const samples: { procedure: string; pid: number; ms: number }[] = []
for (let round = 0; round <= Number(options.rounds); round++) {
  const ids = Array.from({ length: callsPerRound }, () => newId('p'))
  for (const procedure of procedures)
    for (const { admin, pid } of [smallNode, largeNode]) {
      const change = changes[procedure]
      const before = cpuMs(pid)
      for (const [n, id] of ids.entries())
        await (change
          ? admin.mutate(procedure, change(id, `new-${round}-${n}`))
          : admin.query(procedure, pages[procedure]))
      if (round > 0) samples.push({ procedure, pid, ms: (cpuMs(pid) - before) / callsPerRound })
    }
}

const rows = procedures.map((procedure) => {
  const median = ({ pid }: { pid: number }) => {
    const own = samples.filter((each) => each.procedure === procedure && each.pid === pid)
    return own.sort((a, b) => a.ms - b.ms)[Math.floor(own.length / 2)]!.ms
  }
  const [smallMs, largeMs] = [median(smallNode), median(largeNode)]
  return { procedure, smallMs, largeMs, ratio: largeMs / smallMs }
})
printTable('Median processor time for a change to 1 person, or a page of 50', rows, [
  { title: 'procedure', value: ({ procedure }) => procedure },
  { title: `ms at ${integer(small)}`, value: ({ smallMs }) => smallMs.toFixed(2) },
  { title: `ms at ${integer(large)}`, value: ({ largeMs }) => largeMs.toFixed(2) },
  { title: 'ratio', value: ({ ratio }) => ratio.toFixed(2) },
])
const { ratio } = rows[0]!
printGoals([
  {
    goal: `adding 1 person at ${integer(goal.large)} people costs ≤ ${goal.ratio} times as much as at ${integer(goal.small)}`,
    value: ratio.toFixed(2),
    reached: small === goal.small && large === goal.large ? ratio <= goal.ratio : null,
  },
])
writeReport('people', { machine, small, large, rows })
