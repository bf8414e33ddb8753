/** Since 0.4.0: the rules of generate/notifications.ts. */
import type { AlertConfig } from '@holdfast/api/contract/alerts'
import { expect } from 'vitest'
import { changeAlerts, startMailRelay } from '../mail-relay.ts'
import type { OpenedFixture } from '../opened-fixture.ts'

/** Replaces the mail relay. */
export async function checkNotifications(facility: OpenedFixture): Promise<void> {
  const { rules } = await facility.query<AlertConfig>('alerts.config')
  await facility.mutate('alerts.test', { id: rules.find(({ name }) => name === 'On call')?.id })
  await expect.poll(() => facility.alarms('on-call')).toMatchObject([{ closed: null, ack: { from: 'any' } }])

  const deferred = facility.manifest.deferredMail ?? expect.unreachable()
  using relay = await startMailRelay()
  await changeAlerts(facility, 'alerts.setRelay', { relay: relay.settings })
  await expect
    .poll(() => relay.received.filter(({ messageId }) => messageId === deferred.messageId))
    .toEqual([deferred])
}
