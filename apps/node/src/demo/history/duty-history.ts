/** The demo's duty roles, follow-through and maintenance. */
import { planFromTemplate, type TemplateName } from '@holdfast/api/client/duty-plan/templates'
import { type DutyShift, weekdays } from '@holdfast/api/contract/duty'
import { newId } from '../../platform/random.ts'
import { CellNames } from '../../services/alarms/duty/cell-names.ts'
import { newAlarmSender } from '../../state/alarm-policy.ts'
import { demandRole } from '../../state/duty/admit.ts'
import { handleOf } from '../../state/duty/roles.ts'
import { equipmentChannel, trialChannel, weatherChannel, weatherMast } from '../equipment.ts'
import { ownerName } from '../facility.ts'
import { dayMs } from './chat-history.ts'
import type { History, Step } from './history.ts'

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

export const electricians = ['anil', 'elin']

interface DemoRole {
  name: string
  channel: string
  shifts?: DutyShift[]
  /** Four crews that follow a standard pattern of several weeks. */
  roster?: { template: TemplateName; crews: string[] }
}

/** The plans have no gaps and name only people who can be rung, so that they raise no alert. */
const roles: Record<'electrician' | 'watch' | 'pilot' | 'yard', DemoRole> = {
  electrician: {
    name: 'Duty electrician',
    channel: 'maintenance',
    shifts: [daily('07:00', '07:00', electricians, 7)],
  },
  watch: {
    name: 'Watch officer',
    channel: 'traffic',
    roster: { template: 'continental', crews: ['sigrid', 'jonas', 'rashid', 'maeve'] },
  },
  yard: {
    name: 'Yard supervisor',
    channel: 'cranes-and-yard',
    roster: { template: '2-2-3', crews: ['ivan', 'joseph', 'lucia', 'anil'] },
  },
  pilot: {
    name: 'Duty pilot',
    channel: 'pilotage',
    shifts: [daily('08:00', '08:00', ['haakon', 'yiannis'], 2)],
  },
}
const reliefPilot = 'oksana'

/** The visitor is always on duty for the alarm that they trigger. */
const manager: DemoRole = {
  name: 'Duty manager',
  channel: trialChannel,
  shifts: [daily('00:00', '00:00', [ownerName])],
}

/** Each alarm rings only its duty role at first, so the visitor hears no alarm but their own. */
const ringFirstSteps = (at: number): Step[] => [
  { at, apply: (history) => createRole(history, manager) },
  {
    at,
    apply: (history) =>
      history.control('alarmPolicy.set', ownerName, {
        channel: history.channel(equipmentChannel).id,
        ringFirst: [demandRole(history.core.directory, roles.electrician.name).id],
        newSender: newAlarmSender(history.core.directory, newId('p', at)),
      }),
  },
]

export const dutySteps = (now: number): Step[] => [
  ...Object.values(roles).map((role) => ({
    at: now - 12 * dayMs,
    apply: (history: History) => createRole(history, role),
  })),
  ...ringFirstSteps(now - 12 * dayMs),
  { at: now - 11 * dayMs, apply: setFollowThrough },
  { at: now - 5 * hourMs, apply: addOverride },
  ...maintenanceSteps(now - 3 * hourMs),
]

async function createRole(history: History, { name, channel, shifts = [], roster }: DemoRole): Promise<void> {
  const { directory } = history.core
  const id = newId('dr', history.clock.now())
  const role = { id, name, handle: handleOf(name), channel: history.channel(channel).id, timeZone }
  await history.control('duty.create', ownerName, { ...role, ringFirst: true })
  const planned = shifts.map((shift) => ({
    ...shift,
    people: shift.people.map((each) => history.person(each).id),
  }))
  const cycle =
    roster &&
    new CellNames(directory, demandRole(directory, id)).read(
      planFromTemplate(roster.template, roster.crews, monday),
    ).cycle
  await history.control(cycle ? 'duty.updateCycle' : 'duty.update', ownerName, {
    role: id,
    changes: cycle ? { cycle } : { shifts: planned },
  })
  // The node fills in the calendar's past from the end of this record.
  const [from, until] = [history.clock.now(), history.clock.now()]
  const current = { name, from, until, people: [], source: 'plan' as const }
  await history.control('duty.record', ownerName, { role: id, version: 0, ended: [], current })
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

/** Only one key is in maintenance, so that the mast's weather reports stay unmarked. */
function maintenanceSteps(at: number): Step[] {
  const [source, key] = [weatherMast.name, 'fog-sensor']
  const reason = 'The fog sensor is at the workshop for calibration'
  const silence: Step['apply'] = (history) => {
    const data = { source: history.person(source).id, key, forMs: 3 * dayMs, reason }
    return history.perform(history.channel(weatherChannel).id, ownerName, { name: 'silence', data })
  }
  const fault: Step['apply'] = (history) =>
    history.perform(history.channel(weatherChannel).id, source, {
      body: 'Fog sensor: no signal.',
      data: { alarmKey: key },
    })
  return [
    { at, apply: silence },
    { at: at + 10 * minuteMs, apply: fault },
  ]
}
