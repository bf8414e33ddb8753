// Child processes and progress lines of the scripts in this folder. Runs without packages.
import { spawn } from 'node:child_process'

/** Characters of a failed command's output that are shown; the cause stands at its end. */
const shownOutputChars = 6000

/** A failure that explains itself: its message is all that a person needs to see. */
export class StepError extends Error {}

/** A running step repeats its title at this interval. */
const progressMs = 15_000

/** Reports the start, progress and duration of some work. Steps may overlap, so each report is a whole line. */
export async function step(title, work) {
  const startedAt = performance.now()
  const report = (state) => console.log(`${title}: ${state} after ${seconds(performance.now() - startedAt)}`)
  console.log(`${title} …`)
  const timer = process.stdout.isTTY ? setInterval(report, progressMs, 'still running').unref() : undefined
  try {
    const result = await work()
    report('done')
    return result
  } catch (error) {
    report(error.interrupted ? 'interrupted' : 'failed')
    throw error
  } finally {
    clearInterval(timer)
  }
}

/** Like Promise.all, but rejects only when all have settled, so that no command outlives a failure. */
export async function allFinished(promises) {
  await Promise.allSettled(promises)
  return Promise.all(promises)
}

/** A duration in milliseconds as text, for people. */
export function seconds(ms) {
  if (ms < 10_000) return `${(ms / 1000).toFixed(1)} s`
  if (ms < 120_000) return `${Math.round(ms / 1000)} s`
  const whole = Math.round(ms / 1000)
  return `${Math.floor(whole / 60)} min ${whole % 60} s`
}

/**
 * Runs a command to its end.
 * @param options.show print its output as it comes; otherwise it is kept and shown only when the command fails
 * @returns its exit status, and its output when it was kept
 */
export function run(command, args, { cwd, env = process.env, show = false } = {}) {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { cwd, env, stdio: show ? 'inherit' : ['ignore', 'pipe', 'pipe'] })
    let output = ''
    const keep = (chunk) => {
      output = (output + chunk).slice(-shownOutputChars)
    }
    child.stdout?.on('data', keep)
    child.stderr?.on('data', keep)
    // A signal to this script alone must not leave the command running behind it.
    let interrupted = false
    const stop = (signal) => {
      interrupted = true
      child.kill(signal)
      process.exitCode = 1
    }
    process.once('SIGTERM', stop)
    child.on('error', (error) => reject(new StepError(`cannot run ${command}: ${error.message}`)))
    child.on('close', (status, signal) => {
      process.removeListener('SIGTERM', stop)
      resolve({ status: signal ? 1 : (status ?? 1), output, interrupted })
    })
  })
}

/** Runs a command whose failure ends the work; its output and the advice become the error. */
export async function must(command, args, { advice, ...options }) {
  const { status, output, interrupted } = await run(command, args, options)
  if (status === 0) return
  const error = new StepError(
    `${output}\n${[command, ...args].join(' ')} exited with status ${status}: ${advice}`,
  )
  throw Object.assign(error, { interrupted })
}
