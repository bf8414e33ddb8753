import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { EtcdStatus } from './etcd-client.ts'
import { calmProbeMs, EtcdProbe } from './etcd-probe.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

function probed(electionMs = 1000) {
  const told: string[] = []
  const etcd = { leader: 'a' as string | null, term: 3, answers: true, looks: 0, calm: true, latencyMs: 0 }
  const thread = { busyMs: 0, stalls: 0 }
  const status = async (deadlineMs = 1000): Promise<EtcdStatus> => {
    etcd.looks += 1
    if (thread.stalls-- > 0) {
      thread.busyMs += deadlineMs
      throw new Error('deadline exceeded')
    }
    if (!etcd.answers || etcd.latencyMs > deadlineMs) throw new Error('no answer')
    return { leader: etcd.leader, term: etcd.term, memberId: 'a' } as EtcdStatus
  }
  const probe = new EtcdProbe({
    client: { status },
    electionMs,
    busyMs: () => thread.busyMs,
    isCalm: () => etcd.calm,
    onLook: () => void told.push('look'),
    onNewLeader: () => void told.push(`leader of ${etcd.term}`),
  })
  probe.start()
  return { etcd, thread, probe, leaders: () => told.filter((word) => word !== 'look') }
}

test('another leader is told once, also the same node in another term; the first one and its loss are not', async () => {
  const { etcd, probe, leaders } = probed()
  const pass = () => vi.advanceTimersByTimeAsync(calmProbeMs)
  await pass()
  expect([leaders(), probe.leads]).toEqual([[], true])
  Object.assign(etcd, { leader: null, term: 4 })
  await pass()
  expect([leaders(), probe.leads]).toEqual([[], false])
  Object.assign(etcd, { answers: false })
  await pass()
  expect(probe.latest).toBeNull()
  Object.assign(etcd, { answers: true, leader: 'a', term: 5 })
  await pass()
  await pass()
  expect(leaders()).toEqual(['leader of 5'])
  Object.assign(etcd, { leader: 'b', term: 6 })
  await pass()
  expect(leaders()).toEqual(['leader of 5', 'leader of 6'])
  probe.stop()
})

test.each([
  { electionMs: 5000, latencyMs: 3000, isConnected: true },
  { electionMs: 5000, latencyMs: 6000, isConnected: false },
  { electionMs: 1000, latencyMs: 1500, isConnected: false },
  { electionMs: 250, latencyMs: 900, isConnected: true },
])(
  'the probe waits for the election timeout, and at least 1 s: %o',
  async ({ electionMs, latencyMs, isConnected }) => {
    const { etcd, probe } = probed(electionMs)
    etcd.latencyMs = latencyMs
    await vi.advanceTimersByTimeAsync(calmProbeMs)
    expect(probe.latest !== null).toBe(isConnected)
    probe.stop()
  },
)

test.each([
  { stalls: 1, answers: true, looks: 2, isConnected: true },
  { stalls: 5, answers: true, looks: 2, isConnected: false },
  { stalls: 0, answers: false, looks: 1, isConnected: false },
])(
  'only a timeout on a busy thread is retried, once: %o',
  async ({ stalls, answers, looks, isConnected }) => {
    const { etcd, thread, probe } = probed()
    thread.stalls = stalls
    etcd.answers = answers
    await vi.advanceTimersByTimeAsync(calmProbeMs)
    expect([etcd.looks, probe.latest !== null]).toEqual([looks, isConnected])
    probe.stop()
  },
)

test('it looks more often while something is amiss, and no more once it is stopped', async () => {
  const { etcd, probe } = probed()
  await vi.advanceTimersByTimeAsync(calmProbeMs * 4)
  const calm = etcd.looks
  etcd.calm = false
  await vi.advanceTimersByTimeAsync(calmProbeMs * 4)
  expect(etcd.looks - calm).toBeGreaterThan(calm * 3)
  probe.stop()
  const before = etcd.looks
  await vi.advanceTimersByTimeAsync(calmProbeMs * 4)
  expect(etcd.looks).toBe(before)
})
