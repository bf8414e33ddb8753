import type { PresenceState } from '@holdfast/api/contract/frames'

interface PresenceSource {
  list(): PresenceState[]
  onChange(listener: (people: PresenceState[]) => void): () => void
}

/** First everybody, then changes, until the signal aborts. A slow reader gets the newest state once, not each change. */
export async function* livePresence(
  source: PresenceSource,
  signal: AbortSignal,
): AsyncGenerator<PresenceState[]> {
  const changes = new Map<string, PresenceState>()
  let wake: () => void = () => {}
  const end = source.onChange((people) => {
    for (const person of people) changes.set(person.person, person)
    wake()
  })
  const onAbort = () => wake()
  signal.addEventListener('abort', onAbort)
  try {
    yield source.list()
    while (!signal.aborted) {
      if (changes.size === 0) {
        await new Promise<void>((resolve) => {
          wake = resolve
        })
        continue
      }
      const told = [...changes.values()]
      changes.clear()
      yield told
    }
  } finally {
    signal.removeEventListener('abort', onAbort)
    end()
  }
}
