/** A pager whose packets are dropped while its connection stays open. */
import { acknowledge, type Case, containing, pause, quiet, ring, ringing, wait } from './case.ts'
import { hook, syslog } from './inputs.ts'

const onDuty = { members: 'ab', holder: 'a' } as const
const lost = quiet({ t: 'loseSignal', by: 'a' }, { forS: 1 })
const gas = [
  containing('gas high', 'ring', { key: '{before}' }),
  containing('gas normal', 'clear', { key: '{before}' }),
]
const gasHigh = syslog('Boiler room CO gas high')
const gasNormal = syslog('Boiler room CO gas normal', 6)

const briefFault: Case['steps'] = [
  ...[lost, quiet(gasHigh, { forS: 20 }), quiet(gasNormal, { forS: 7 })],
  ring('b', wait, 'CO gas high', { forS: 60 }),
  quiet({ t: 'connect', by: 'a' }),
]
const healthyHolder: Case['steps'] = [
  ring('a', gasHigh, 'CO gas high'),
  pause(50, { reminds: 'a' }),
  quiet(gasNormal, { forS: 50 }),
]

export const lostSignalCases: Case[] = [
  {
    ...{ id: 'wifi_dead', title: "the holder's Wi-Fi vanishes", ...onDuty },
    steps: [lost, quiet(syslog('Oxygen supply failure'), { forS: 27 }), ring('b', wait, 'Oxygen')],
  },
  {
    ...{ id: 'wifi_dead_gone', title: "a 20 s fault while the holder's Wi-Fi has vanished", ...onDuty },
    ...{ rules: gas, steps: briefFault },
  },
  {
    ...{ id: 'wifi_dead_alone', title: 'the only pager returns after a fault that nobody heard', rules: gas },
    steps: [
      ...[lost, quiet(gasHigh, { forS: 20 }), quiet(gasNormal, { forS: 70 })],
      ring('a', { t: 'connect', by: 'a' }, 'CO gas high', { forS: 30 }),
      ...[quiet({ t: 'disconnect', by: 'a' }), quiet({ t: 'connect', by: 'a' })],
    ],
  },
  {
    ...{ id: 'wifi_dead_short', title: 'the deadline escalates without a receipt', escalates: true },
    ...{ holder: 'a', alarmRule: ringing(15) },
    steps: [lost, quiet(syslog('CALL Room 3'), { forS: 12 }), ring('c', wait, 'CALL Room 3')],
  },
  {
    ...{ id: 'wifi_blip', title: "the holder's Wi-Fi returns within 30 s", ...onDuty },
    steps: [
      ...[lost, quiet(hook('Lift 2 stuck'), { forS: 15 })],
      ring('a', { t: 'regainSignal', by: 'a' }, 'Lift 2', { forS: 45 }),
      acknowledge(),
    ],
  },
  {
    ...{ id: 'duty_offline', title: 'a holder who has received the alarm is rung alone', ...onDuty },
    ...{ rules: gas, steps: healthyHolder },
  },
  ...['a', 'b'].flatMap((atSite): Case[] => [
    {
      ...{ id: `wifi_dead_site_${atSite}`, title: 'the holder and the colleague are at different nodes' },
      ...{ ...onDuty, atSite, only: ['healthy node'], rules: gas, steps: briefFault },
    },
    {
      ...{ id: `receipt_site_${atSite}`, title: "the holder's receipt reaches the colleague's node" },
      ...{ ...onDuty, atSite, only: ['healthy node'], rules: gas, steps: healthyHolder },
    },
  ]),
]
