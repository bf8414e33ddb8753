/** Tells the node whether this tab can sound an alarm. The protocol is in the node's gateway/sound-probe.ts. */
import type { Client } from '@holdfast/api/client'
import { enableSound, isSoundEnabled, onSoundChange } from '../../../live/notifications/alarm-sound.ts'

/** Opening the audio device blocks the page briefly, so the first check waits up to this long for an idle moment. */
const idleTimeoutMs = 500

const whenIdle = () =>
  new Promise((resolve) =>
    'requestIdleCallback' in window
      ? requestIdleCallback(resolve, { timeout: idleTimeoutMs })
      : setTimeout(resolve),
  )

/** @returns the function that ends this */
export function reportSound(client: Pick<Client, 'on' | 'write'>): () => void {
  /** The node probes each connection once it has authenticated it, and rejects the frame before that. */
  let isProbed = false
  /** Null until the first answer. */
  let isEnabled: boolean | null = null
  let stopListening: (() => void) | undefined
  const ended = new AbortController()
  const write = (state: 'ready' | 'blocked' | 'frozen') => isProbed && client.write({ t: 'sound', state })
  const report = (canSound: boolean) => {
    isEnabled = canSound
    write(canSound ? 'ready' : 'blocked')
  }
  const answer = async () => {
    if (isEnabled === null && !document.hidden) await whenIdle()
    if (ended.signal.aborted) return
    stopListening ??= onSoundChange((canSound) => canSound !== isEnabled && report(canSound))
    // A hidden tab's timers may be 1 minute late, so it does not wait for the attempt. `onSoundChange` reports a later success.
    const attempt = enableSound()
    if (!document.hidden) await attempt
    report(isSoundEnabled())
  }
  document.addEventListener('freeze', () => write('frozen'), { signal: ended.signal })
  document.addEventListener('resume', () => void answer(), { signal: ended.signal })
  const endings = [
    client.on('state', ({ state }) => {
      if (state === 'connecting' || state === 'waiting') isProbed = false
    }),
    client.on('probe', () => {
      isProbed = true
      void answer()
    }),
  ]
  return () => {
    ended.abort()
    stopListening?.()
    for (const end of endings) end()
  }
}
