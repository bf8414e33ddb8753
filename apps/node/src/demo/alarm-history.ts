/** Closed equipment alarms of the past weeks, which fill the alarm report. */
import { priorities } from '@holdfast/api/contract/names'
import { newId } from '../platform/random.ts'
import { type Operation, operationText } from '../state/operations/codec.ts'
import { equipment, equipmentChannel } from './equipment.ts'
import { ownerName } from './facility.ts'
import type { History, Step } from './history.ts'
import { dayMs, historyDays } from './talk-history.ts'
import { between, pick, type Random, seededRandom } from './wording.ts'

const seed = 112
const minuteMs = 60_000
const ack = { withinMs: 5 * minuteMs, from: 'any' } as const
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
  const source = pick(
    random,
    equipment.flatMap((each) => Array.from({ length: each.weight }, () => each)),
  )
  const clientId = `fault-${at}`
  const alarmKey = source.name
  const fault = { body: source.fault, priority: priorities.indexOf('high'), data: { ack, alarmKey } }
  let seq = 0
  const raise = async (history: History): Promise<void> => {
    await perform(history, source.name, { ...fault, clientId })
    seq = history.channel(equipmentChannel).head
  }
  const escalate = (history: History): Promise<unknown> => {
    const { settings, channels } = history.core.directory
    const channel = history.channel(equipmentChannel).id
    const [target = ''] = settings.get(`alarms.policy.${channel}`).steps[0]?.targets ?? []
    return perform(history, escalationSender, {
      ...fault,
      channelNo: channels.get(target)?.no ?? 0,
      body: `${source.fault}\n\nUnacknowledged alarm from ${source.displayName} in #${equipmentChannel} (escalation step 1).`,
      data: { ack, escalates: { channel, from: history.person(source.name).id, id: clientId, step: 1 } },
    })
  }
  const steps: Step[] = [{ at, apply: raise }]
  const after = (ms: number, apply: Step['apply']): number => steps.push({ at: at + ms, apply })
  const clear: Step['apply'] = (history) =>
    perform(history, source.name, { body: source.allClear, data: { alarmKey, allClear: true } })

  if (random() < shares.repeated) after(minuteMs, (history) => perform(history, source.name, fault))
  if (random() < shares.selfClearing) {
    after(between(random, 70_000, 3 * minuteMs), clear)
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

function perform(history: History, author: string, fields: Partial<Operation>): Promise<unknown> {
  return history.core.proposer.proposeEncoded(
    operationText({
      name: 'send',
      channelNo: history.channel(equipmentChannel).no,
      personNo: history.person(author).no,
      clientId: `fault-${history.clock.now()}`,
      target: null,
      body: '',
      priority: 0,
      ...fields,
    }),
  )
}
