/** A notification rule that rings, and an alert mail that the relay has deferred. */
import { eventually } from '../../harness.ts'
import type { Manifest } from '../fixture.ts'
import { changeAlerts, startMailRelay } from '../mail-relay.ts'
import { weekMs } from './alarms.ts'
import type { Recording } from './recording.ts'

/** Its delay outlasts the recording and a test, so it posts no alert. */
export async function addRingingRule(recording: Recording): Promise<void> {
  const target = { kind: 'channel', channel: await recording.addChannel('on-call', ['anna']) }
  const rule = { name: 'On call', minLevel: 'alert', delaySeconds: 3600, ackWithinMs: weekMs, target }
  await changeAlerts(recording, 'alerts.saveRule', { rule })
}

/** The mail reports one of the facility's open alerts. */
export async function addDeferredMail(recording: Recording): Promise<NonNullable<Manifest['deferredMail']>> {
  const to = 'full@kaldvik.internal'
  using relay = await startMailRelay(to)
  await changeAlerts(recording, 'alerts.setRelay', { relay: relay.settings })
  const target = { kind: 'mail', to: ['ops@kaldvik.internal', to] }
  await changeAlerts(recording, 'alerts.saveRule', {
    rule: { name: 'At once', minLevel: 'warning', delaySeconds: 0, target },
  })
  const { messageId } = await eventually('an alert mail', async () => relay.received[0])
  // The node queues the mail for the other recipient once the relay has confirmed it.
  await eventually('the deferral', async () =>
    recording.core.log.includes('the mail relay rejected recipients'),
  )
  return { to, messageId }
}
