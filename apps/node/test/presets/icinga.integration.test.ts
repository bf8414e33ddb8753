/** Debian's Icinga 2 mails a node through a downtime and through flapping, in which it withholds problems and recoveries. */
import { beforeAll, expect, test } from 'vitest'
import { freePort } from '../free-ports.ts'
import { eventually } from '../harness.ts'
import { sharedNode } from '../shared-facility.ts'
import { startIcinga } from './icinga-daemon.ts'

type State = 'OK' | 'CRITICAL'

const env = { HOLDFAST_SMTP_PORT: '' }
beforeAll(async () => {
  env.HOLDFAST_SMTP_PORT = String(await freePort())
})
const shared = sharedNode({ env })

test('each mail of Icinga sets the state of its service', { tags: 'full' }, async () => {
  const { node } = shared
  const { api } = node.owner
  const channel = await node.newChannel([])
  const source = 'icinga'
  await api.tokens.create.mutate({
    name: source,
    channels: [channel],
    can: ['post', 'device'],
    networks: ['127.0.0.1'],
  })
  await api.equipment.setRules.mutate({ source, presets: ['icinga'] })
  const client = await node.connect(node.owner)
  const { check, command } = await startIcinga(env.HOLDFAST_SMTP_PORT)

  const active = async () =>
    (await api.alarms.list.query({ channel, state: 'all' })).alarms.filter(({ state }) =>
      ['ringing', 'taken'].includes(state),
    )
  let after = 0
  /** Expects the next mail as `TYPE STATE`, and then the active alarms as `STATE PRIORITY`. */
  const mails = async (mail: string, ...alarms: string[]) => {
    const next = await eventually(`a mail after message ${after}`, async () => {
      const { entries } = await api.messages.page.query({ channel, after })
      return entries.find(({ body }) => body.startsWith('['))
    })
    after = next.seq
    expect(/^\[(\w+)\] .*? is (\w+)!/.exec(next.body)?.slice(1).join(' ')).toEqual(mail)
    expect(
      (await active()).map(({ state, priority }) => `${state} ${priority}`),
      next.body,
    ).toEqual(alarms)
  }
  const acknowledge = async () => {
    client.send({ t: 'acknowledge', channel, id: `after-${after}`, seq: after })
    await eventually('the fault is taken', async () => (await active())[0]?.state === 'taken')
  }

  await check('temp', 'OK', 'CRITICAL')
  await mails('PROBLEM CRITICAL', 'ringing urgent')
  await acknowledge()
  await command('ACKNOWLEDGE_SVC_PROBLEM;freezer;temp;1;1;0;ana;On my way')
  await mails('ACKNOWLEDGEMENT CRITICAL', 'taken urgent')

  let downtimes = 0
  const startDowntime = async () => {
    const now = Math.floor(Date.now() / 1000)
    await command(`SCHEDULE_SVC_DOWNTIME;freezer;temp;${now - 60};${now + 3600};1;0;0;ana;Repair`)
    downtimes += 1
    await mails('DOWNTIMESTART CRITICAL', 'taken urgent')
  }
  await startDowntime()
  await check('temp', 'OK', 'CRITICAL')
  await command(`DEL_SVC_DOWNTIME;${downtimes}`)
  await mails('DOWNTIMEEND CRITICAL', 'ringing urgent')
  await acknowledge()
  await startDowntime()
  await check('temp', 'OK')
  await command(`DEL_SVC_DOWNTIME;${downtimes}`)
  // A timer sends the recovery that Icinga withheld, so either mail may arrive first.
  await mails(expect.stringMatching(/^(DOWNTIMEEND|RECOVERY) OK$/))
  await mails(expect.stringMatching(/^(DOWNTIMEEND|RECOVERY) OK$/))

  const settle = (state: State) => check('door', ...Array.from({ length: 22 }, () => state))
  /** The sixth change within 20 checks starts the flapping. */
  const flap = async (from: State, to: State) => {
    for (const state of [to, from, to, from, to]) {
      await check('door', state)
      await (state === 'OK' ? mails('RECOVERY OK') : mails('PROBLEM CRITICAL', 'ringing urgent'))
    }
    await check('door', from)
  }
  await settle('OK')
  await flap('OK', 'CRITICAL')
  await mails('FLAPPINGSTART OK', 'ringing urgent')
  await acknowledge()
  await settle('CRITICAL')
  await mails('FLAPPINGEND CRITICAL', 'ringing urgent')
  await flap('CRITICAL', 'OK')
  await mails('FLAPPINGSTART CRITICAL', 'ringing urgent')
  await settle('OK')
  await mails('FLAPPINGEND OK')
})
