import { readdirSync, readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import type { AlarmTimeline } from '@holdfast/api/contract/alarm-timeline'
import { percentile } from '../driver/meter.ts'
import { Crowd, everybodyHeard } from '../fanout/crowd-driver.ts'
import type { Listener } from '../fanout/crowd-plan.ts'
import { fillChannel } from '../fanout/fill-channel.ts'
import { micros, numbered } from '../fanout/numbered.ts'
import { BenchError } from '../lib/bench-error.ts'
import { initHoldfast, startHoldfast } from '../lib/holdfast.ts'
import { TrpcClient } from '../lib/trpc.ts'
import { Workspace } from '../lib/workspace.ts'
import { addPagers } from './add-pagers.ts'
import { ChatClient } from './chat-client.ts'
import { startNtfy } from './ntfy-server.ts'

const drivers = 2
/** With 3 servers in turn, each sends an alarm at most every 5 s, which stays below the rate at which a node groups notifications. */
const pauseMs = 1_200
/** A node stores its timeline within this time after the last pager has the alarm. */
const storingMs = 600

export interface DeliveryRun {
  system: string
  pagers: number
  /** Time to the last subscriber. The first alarm meets cold code, as a rare alarm does in production. */
  firstMs: number
  p50Ms: number
  maxMs: number
  allMs: number[]
  /** Median CPU time of all the server's threads for 1 alarm, which includes storing its timeline. */
  cpuMs: number
}

interface Target {
  system: string
  pid: number
  port: number
  subscribers: Listener[]
  /** @returns a function that closes the alarm, and after the last one checks its timeline */
  raise(text: string): Promise<(isLast: boolean) => Promise<unknown>>
}

/** From the scheduler's own counters, because /proc/PID/stat counts in ticks of 10 ms. */
const cpuMsOf = (pid: number): number =>
  readdirSync(`/proc/${pid}/task`).reduce(
    (sum, thread) =>
      sum + Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8'), 10) / 1e6,
    0,
  )

const median = (values: number[]): number => percentile(Float64Array.from(values).sort(), 50)

/**
 * All servers run with their subscribers connected, and take turns, so that a disturbance affects all.
 * @returns the runs of Holdfast, of Holdfast without timelines, and of ntfy
 */
export async function measureDelivery(pagers: number, alarms: number): Promise<DeliveryRun[]> {
  using place = new Workspace()
  await using stack = new AsyncDisposableStack()
  const targets = [
    await holdfastTarget(place, stack, pagers, true),
    await holdfastTarget(place, stack, pagers, false),
    await ntfyTarget(place, stack, pagers),
  ]
  const runs = []
  for (const target of targets) {
    const crowds = Array.from({ length: drivers }, () => stack.use(new Crowd()))
    await Promise.all(
      crowds.map((crowd, driver) =>
        crowd.open({
          endpoints: [{ protocol: 'holdfast', port: target.port }],
          roomAddress: '',
          members: target.subscribers.filter((_, index) => index % drivers === driver),
        }),
      ),
    )
    runs.push({ target, crowds, allMs: [] as number[], cpuMs: [] as number[] })
  }
  for (let n = 0; n < alarms; n++)
    // The order alternates, so that neither node always follows the other.
    for (const { target, crowds, allMs, cpuMs } of n % 2 === 0 ? runs : [runs[1]!, runs[0]!, runs[2]!]) {
      await sleep(pauseMs)
      const cpuBefore = cpuMsOf(target.pid)
      const sentAt = micros()
      const close = await target.raise(numbered(n))
      const heard = await everybodyHeard(crowds, n + 1, pagers)
      allMs.push((heard[n]! - sentAt) / 1_000)
      await sleep(storingMs)
      cpuMs.push(cpuMsOf(target.pid) - cpuBefore)
      await close(n === alarms - 1)
    }
  return runs.map(({ target, allMs, cpuMs }) => ({
    system: target.system,
    pagers,
    firstMs: allMs[0]!,
    p50Ms: median(allMs),
    maxMs: Math.max(...allMs),
    allMs,
    cpuMs: median(cpuMs),
  }))
}

async function holdfastTarget(
  place: Workspace,
  stack: AsyncDisposableStack,
  pagers: number,
  recordsTimelines: boolean,
): Promise<Target> {
  const data = initHoldfast(place.directory(recordsTimelines ? 'recording' : 'not-recording'))
  const { members, channelId: channel } = fillChannel(data.directory, pagers + 1)
  const subscribers = addPagers(data.directory, members.slice(1))
  const env = { ...process.env, ...(!recordsTimelines && { HOLDFAST_BENCH_NO_TIMELINE: '1' }) }
  const node = stack.use(await startHoldfast(data, { env }))
  const sender = stack.use(await ChatClient.connect(node.port, members[0]!.secret))
  const api = stack.use(new TrpcClient(node.port))
  api.use(members[0]!.secret)
  return {
    system: recordsTimelines ? 'holdfast' : 'holdfast without timelines',
    pid: node.pid,
    port: node.port,
    subscribers,
    raise: async (body) => {
      const seq = await sender.perform({
        t: 'send',
        channel,
        body,
        ack: { withinMs: 600_000, from: 'all', rollCall: true },
      })
      return async (isLast) => {
        await sender.perform({ t: 'cancelAlarm', channel, seq })
        if (!isLast) return
        const { events } = await api.query<AlarmTimeline>('alarms.timeline', { channel, seq })
        const rung = events.flatMap(({ event, people }) => (event === 'sent' ? people : [])).length
        if (rung !== (recordsTimelines ? pagers : 0))
          throw new BenchError(`the timeline states ${rung} rings for ${pagers} pagers`)
      }
    },
  }
}

async function ntfyTarget(place: Workspace, stack: AsyncDisposableStack, pagers: number): Promise<Target> {
  const server = stack.use(await startNtfy(place.directory('ntfy'), pagers))
  const topic = 'alarms'
  return {
    system: 'ntfy',
    pid: server.pid,
    port: server.port,
    subscribers: Array.from({ length: pagers }, () => ({ name: '', secret: '', topic })),
    raise: async (text) => {
      await server.publish(topic, text)
      return async () => {}
    },
  }
}
