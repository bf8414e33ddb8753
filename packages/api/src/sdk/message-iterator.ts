import { deferred } from '../client/deferred.ts'
import type { CancelOptions, Holdfast, Message } from './api.ts'

/** `onMessage` as an iterator. A message counts as handled when the loop asks for the next one. */
export async function* iterateMessages(
  connection: Pick<Holdfast, 'onMessage' | 'onStatus' | 'status'>,
  { signal }: CancelOptions = {},
): AsyncGenerator<Message, void, void> {
  let offer = deferred<Message | null>()
  let taken = deferred<void>()
  const end = () => offer.resolve(null)
  const ends = [
    connection.onMessage((message) => {
      taken = deferred()
      offer.resolve(message)
      return taken.promise
    }),
    connection.onStatus(({ state }) => state === 'closed' && end()),
    () => signal?.removeEventListener('abort', end),
  ]
  signal?.addEventListener('abort', end)
  if (signal?.aborted || connection.status.state === 'closed') end()
  try {
    for (let message = await offer.promise; message !== null; message = await offer.promise) {
      offer = deferred()
      if (signal?.aborted || connection.status.state === 'closed') end()
      yield message
      taken.resolve()
    }
  } finally {
    for (const off of ends) off()
    taken.resolve()
  }
}
