import type { Acknowledgement, Client } from './client.ts'
import { deferred } from './deferred.ts'
import { ConnectionStoppedError } from './errors.ts'
import { hasEnded } from './queued.ts'

/** A message or change that the node of a site keeps until its line to the facility is back. */
export interface Waiting {
  id: string
  channel: string
  /** Milliseconds since 1970, when it was written. */
  at: number
  pending: true
}

/**
 * Hands over what `submit` sends, which has to use the id. Resolves as soon as the node has it, stored or waiting: nobody has to
 * stay until the line is back.
 * @param onRefused told when the facility refuses what had waited
 * @throws HoldfastError as `submit`
 */
export async function handOver(
  client: Pick<Client, 'on' | 'person' | 'signatures'>,
  id: string,
  submit: (id: string) => Promise<Acknowledgement>,
  onRefused: (error: Error) => void = () => {},
): Promise<Acknowledgement | Waiting> {
  const waits = deferred<Waiting>()
  const off = client.on('pending', (frame) => {
    const { channel, at } = frame
    if (frame.id === id && frame.from === client.person?.id && !hasEnded(frame))
      waits.resolve({ id, channel, at, pending: true })
  })
  const stored = submit(id).finally(off)
  const done = await Promise.race([stored, waits.promise])
  if ('pending' in done)
    stored.catch((error: Error) => {
      // The end of the connection refuses nothing.
      if (!(error instanceof ConnectionStoppedError)) onRefused(error)
    })
  await client.signatures.given
  return done
}
