/** Waits until enough other nodes have the files of a message, for as long as copying them goes on. */
import { HoldfastError } from '@holdfast/api/contract/errors'

/** A node that gets nothing more of the files for so long does not count, ms. */
const patienceMs = 55_000
const tryAgainMs = 1000

export interface Taker {
  name: string
  /** Asks the node to fetch the files. @returns true: it has them; false: it has got more of them, and goes on */
  take: (timeoutMs: number) => Promise<boolean>
}

export interface SpreadOptions {
  takers: readonly Taker[]
  /** So many of them have to have the files. */
  needed: number
  /** False ends the wait without an error. */
  isWanted: () => boolean
  /** Milliseconds that never go back. */
  now: () => number
  /** @throws when this node stops */
  pause: (ms: number) => Promise<void>
}

/** @throws HoldfastError `no-quorum`, which says what hinders each node */
export async function spread({ takers, needed, isWanted, now, pause }: SpreadOptions): Promise<void> {
  if (needed <= 0) return
  const hindrances = new Map<string, string>()
  let isOver = false
  const has = async ({ name, take }: Taker): Promise<void> => {
    for (let giveUpAt = now() + patienceMs; now() < giveUpAt && !isOver && isWanted();)
      try {
        const isWhole = await take(Math.max(1, Math.ceil(giveUpAt - now())))
        hindrances.delete(name)
        if (isWhole) return
        giveUpAt = now() + patienceMs
      } catch (error) {
        // The last try has too little time for an answer.
        if (now() < giveUpAt || !hindrances.has(name)) hindrances.set(name, hindranceOf(error))
        await pause(tryAgainMs)
      }
    throw new Error('the node does not have the files')
  }
  const isDone = await succeed(takers.map(has), needed)
  isOver = true
  if (isDone || !isWanted()) return
  const why = [...hindrances].map(([name, hindrance]) => `${name} ${hindrance}`).toSorted()
  throw new HoldfastError(
    'no-quorum',
    `The files of this message could not be replicated to enough nodes${why.length > 0 ? `: ${why.join(', ')}` : ''}. Tell an administrator. The message can be confirmed once more nodes can store its files.`,
  )
}

function hindranceOf(error: unknown): string {
  if (!(error instanceof HoldfastError)) return 'is not responding'
  return error.code === 'disk-full' ? 'is out of disk space' : 'cannot fetch them'
}

/** Whether so many of them succeed; the rest is not waited for. */
function succeed(tries: readonly Promise<void>[], needed: number): Promise<boolean> {
  return new Promise((resolve) => {
    let [done, failed] = [0, 0]
    const failedOne = () => {
      failed += 1
      if (tries.length - failed < needed) resolve(false)
    }
    if (tries.length < needed) resolve(false)
    for (const each of tries)
      each.then(() => {
        done += 1
        if (done >= needed) resolve(true)
      }, failedOne)
  })
}
