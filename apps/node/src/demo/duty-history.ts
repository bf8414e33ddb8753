/** The demo's duty roles, follow-through and maintenance silence. */
import { planFromTemplate } from '@holdfast/api/client/duty-plan/templates'
import { type DutyShift, weekdays } from '@holdfast/api/contract/duty'
import { newId } from '../platform/random.ts'
import { CellNames } from '../services/alarms/duty/cell-names.ts'
import { newAlarmSender } from '../state/alarm-policy.ts'
import { demandRole } from '../state/duty/admit.ts'
import { handleOf } from '../state/duty/roles.ts'
import { type Operation, operationText } from '../state/operations/codec.ts'
import { ownerName } from './facility.ts'
import type { History, Step } from './history.ts'
import { dayMs } from './talk-history.ts'

const minuteMs = 60_000
const hourMs = 3_600_000
const timeZone = 'Europe/Oslo'
const monday = '2024-01-01'

const daily = (from: string, to: string, people: string[], everyDays?: number): DutyShift => ({
  days: [...weekdays],
  from,
  to,
  people,
  ...(everyDays && { rotation: { startsOn: monday, everyDays } }),
})

interface DemoRole {
  name: string
  channel: string
  shifts?: DutyShift[]
  /** They follow the continental pattern. */
  crews?: string[]
}

/** The plans have no gaps and name only simulated people, so that they raise no alert. */
const roles: Record<'electrician' | 'watch' | 'pilot', DemoRole> = {
  electrician: {
    name: 'Duty electrician',
    channel: 'maintenance',
    shifts: [daily('07:00', '07:00', ['anil', 'elin'], 7)],
  },
  watch: {
    name: 'Watch officer',
    channel: 'traffic',
    crews: ['sigrid', 'jonas', 'rashid', 'lucia'],
  },
  pilot: {
    name: 'Duty pilot',
    channel: 'pilotage',
    shifts: [daily('08:00', '08:00', ['haakon', 'yiannis'], 2)],
  },
}
const reliefPilot = 'oksana'

export const dutyHolders: ReadonlySet<string> = new Set([
  ...Object.values(roles).flatMap(({ shifts = [], crews = [] }) => [
    ...crews,
    ...shifts.flatMap(({ people }) => people),
  ]),
  reliefPilot,
])

export const dutySteps = (now: number): Step[] => [
  { at: now - 12 * dayMs, apply: createRoles },
  { at: now - 11 * dayMs, apply: setFollowThrough },
  { at: now - 5 * hourMs, apply: addOverride },
  ...maintenanceSteps(now - 50 * minuteMs),
]

async function createRoles(history: History): Promise<void> {
  const { directory } = history.core
  for (const { name, channel, shifts = [], crews } of Object.values(roles)) {
    const id = newId('dr', history.clock.now())
    const role = { id, name, handle: handleOf(name), channel: history.channel(channel).id, timeZone }
    await history.control('duty.create', ownerName, { ...role, ringFirst: true })
    const planned = shifts.map((shift) => ({
      ...shift,
      people: shift.people.map((each) => history.person(each).id),
    }))
    const cycle =
      crews &&
      new CellNames(directory, demandRole(directory, id)).read(planFromTemplate('continental', crews, monday))
        .cycle
    await history.control(cycle ? 'duty.updateCycle' : 'duty.update', ownerName, {
      role: id,
      changes: cycle ? { cycle } : { shifts: planned },
    })
    // The node fills in the calendar's past from the end of this record.
    const [from, until] = [history.clock.now(), history.clock.now()]
    const current = { name, from, until, people: [], source: 'plan' as const }
    await history.control('duty.record', ownerName, { role: id, version: 0, ended: [], current })
  }
}

function setFollowThrough(history: History): Promise<unknown> {
  const { directory } = history.core
  const watch = demandRole(directory, roles.watch.name)
  return history.control('alarmPolicy.set', ownerName, {
    channel: history.channel(roles.electrician.channel).id,
    steps: [{ afterMs: 0, people: [], channels: [watch.channel], roles: [watch.id] }],
    repeat: { times: 2, afterMs: 10 * minuteMs },
    clearWithinMs: 2 * hourMs,
    newSender: newAlarmSender(directory, newId('p', history.clock.now())),
  })
}

function addOverride(history: History): Promise<unknown> {
  const now = history.clock.now()
  const from = new Date(now + 2 * dayMs).setUTCHours(11, 0, 0, 0)
  return history.control('duty.addOverride', reliefPilot, {
    role: demandRole(history.core.directory, roles.pilot.name).id,
    id: newId('do', now),
    people: [history.person(reliefPilot).id],
    from,
    until: from + 8 * hourMs,
  })
}

/** Only 1 key is silenced, so that the mast's weather reports stay unmarked. */
function maintenanceSteps(at: number): Step[] {
  const [source, key] = ['weather-mast', 'fog-sensor']
  const reason = 'The fog sensor is at the workshop for calibration'
  const perform = (history: History, author: string, fields: Pick<Operation, 'name' | 'body' | 'data'>) =>
    history.core.proposer.proposeEncoded(
      operationText({
        channelNo: history.channel('weather-and-tide').no,
        personNo: history.person(author).no,
        clientId: key,
        target: null,
        priority: 0,
        ...fields,
      }),
    )
  const silence: Step['apply'] = (history) => {
    const data = { source: history.person(source).id, key, forMs: 3 * dayMs, reason }
    return perform(history, ownerName, { name: 'silence', body: '', data })
  }
  const fault: Step['apply'] = (history) =>
    perform(history, source, { name: 'send', body: 'Fog sensor: no signal.', data: { alarmKey: key } })
  return [
    { at, apply: silence },
    { at: at + 10 * minuteMs, apply: fault },
  ]
}
