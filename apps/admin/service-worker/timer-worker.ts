/** A dedicated worker that runs the timers of lib/unthrottled-timer.ts. */
addEventListener('message', ({ data: [id, ms] }: MessageEvent<[number, number]>) => {
  setTimeout(() => postMessage(id), ms)
})
