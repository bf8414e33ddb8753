import type { AlarmStore } from '../../../live/alarms/alarm-store.ts'
import type { Messaging } from '../../../live/messaging.ts'
import { unsentIds } from '../../../live/outbox/sends.ts'
import { unsentAnnouncer } from '../../../live/outbox/unsent-locks.ts'

/** Tells every tab's sign-out about this tab's unsent messages and answers to alarms. Returns the function that ends this. */
export function announceUnsent(messaging: Messaging, alarms: AlarmStore): () => void {
  const announce = unsentAnnouncer()
  const update = () =>
    announce([
      ...unsentIds(messaging.state.sends),
      ...[...alarms.answers.unsent.values()].map(({ id }) => id),
    ])
  const endings = [messaging.subscribe(update), alarms.published.subscribe(update), () => announce([])]
  update()
  return () => {
    for (const end of endings) end()
  }
}
