/** Closed equipment alarms of the past weeks, which fill the alarm report. */
import { priorities } from '@holdfast/api/contract/names'
import { newId } from '../../platform/random.ts'
import type { Operation } from '../../state/operations/codec.ts'
import { alarmAck as ack, equipmentChannel, faultySources } from '../equipment.ts'
import { ownerName } from '../facility.ts'
import { between, pick, type Random, seededRandom } from '../wording.ts'
import { dayMs, historyDays } from './chat-history.ts'
import type { History, Step } from './history.ts'

const seed = 112
const minuteMs = 60_000
const technicians = ['anil', 'petra', 'elin', 'dmytro']
const supervisor = 'gunnar'
const escalationSender = 'holdfast-alarms'
/** Every alarm is cleared within its own slot, so that none joins another. */
const slotMs = 45 * minuteMs
const slotsPerDay = dayMs / slotMs
const alarmsPerDay = { usual: 4, storm: 17 }
const stormDaysAgo = 9
const shares = { escalated: 0.1, selfClearing: 0.1, repeated: 0.25 }

export function alarmHistorySteps(now: number): Step[] {
  const random = seededRandom(seed)
  const steps: Step[] = [{ at: now - (historyDays + 0.5) * dayMs, apply: setEscalation }]
  for (let slot = 2; slot < historyDays * slotsPerDay; slot++) {
    const rate = Math.floor(slot / slotsPerDay) === stormDaysAgo ? alarmsPerDay.storm : alarmsPerDay.usual
    if (random() < rate / slotsPerDay)
      steps.push(...faultSteps(now - slot * slotMs + between(random, 0, 10 * minuteMs), random))
  }
  return steps
}

const setEscalation = (history: History): Promise<unknown> =>
  history.control('alarmPolicy.set', ownerName, {
    channel: history.channel(equipmentChannel).id,
    steps: [{ afterMs: 0, people: [history.person(supervisor).id], channels: [] }],
    newSender: { id: newId('p', history.clock.now()), name: escalationSender },
  })

function faultSteps(at: number, random: Random): Step[] {
  const source = pick(random, faultySources)
  const clientId = `fault-${at}`
  const { key: alarmKey, text, allClear } = source.fault
  const fault = { body: text, priority: priorities.indexOf('high'), data: { ack, alarmKey } }
  let seq = 0
  const raise = async (history: History): Promise<void> => {
    seq = await perform(history, source.name, { ...fault, clientId })
  }
  const escalate = (history: History): Promise<unknown> => {
    const { settings, channels } = history.core.directory
    const channel = history.channel(equipmentChannel).id
    const [target = ''] = settings.get(`alarms.policy.${channel}`).steps[0]?.targets ?? []
    return perform(history, escalationSender, {
      ...fault,
      channelNo: channels.get(target)?.no ?? 0,
      body: `${text}\n\nUnacknowledged alarm from ${source.displayName} in #${equipmentChannel} (escalation step 1).`,
      data: { ack, escalates: { channel, from: history.person(source.name).id, id: clientId, step: 1 } },
    })
  }
  const steps: Step[] = [{ at, apply: raise }]
  const after = (ms: number, apply: Step['apply']): number => steps.push({ at: at + ms, apply })
  const clear: Step['apply'] = (history) =>
    perform(history, source.name, { body: allClear, data: { alarmKey, allClear: true } })

  if (random() < shares.repeated) after(minuteMs, (history) => perform(history, source.name, fault))
  if (random() < shares.selfClearing) {
    const clearMs = between(random, 70_000, 3 * minuteMs)
    after(clearMs, clear)
    // A cleared alarm stays listed until somebody has seen it.
    const reader = pick(random, technicians)
    after(clearMs + minuteMs, (history) => perform(history, reader, { name: 'acknowledge', target: seq }))
    return steps
  }
  const isEscalated = random() < shares.escalated
  if (isEscalated) after(ack.withinMs, escalate)
  const taker = isEscalated ? supervisor : pick(random, technicians)
  const ackMs = (isEscalated ? ack.withinMs : 0) + 15_000 + Math.round(random() ** 2 * 4 * minuteMs)
  after(ackMs, (history) => perform(history, taker, { name: 'acknowledge', target: seq }))
  after(ackMs + between(random, 4 * minuteMs, 20 * minuteMs), clear)
  return steps
}

const perform = (history: History, author: string, fields: Partial<Operation>): Promise<number> =>
  history.perform(history.channel(equipmentChannel).id, author, fields)
