import type { SetTimer } from '@holdfast/api/client/heartbeat'

/** Built from service-worker/timer-worker.ts. */
const workerPath = '/timer-worker.js'

let worker: Worker | null = null
let lastId = 0
const pending = new Map<number, () => void>()

/** Browsers delay the timers of a hidden tab by up to 1 minute, but not those of its workers. The page's own timer is the fallback. */
export const setUnthrottledTimer: SetTimer = (run, ms) => {
  if (worker === null) {
    worker = new Worker(workerPath)
    worker.onmessage = ({ data }: MessageEvent<number>) => pending.get(data)?.()
  }
  lastId += 1
  const id = lastId
  const cancel = () => {
    clearTimeout(timer)
    pending.delete(id)
  }
  const fire = () => {
    cancel()
    run()
  }
  const timer = setTimeout(fire, ms)
  pending.set(id, fire)
  worker.postMessage([id, ms])
  return cancel
}
