import { execFileSync } from 'node:child_process'
import { faketimeLibrary } from '../../apps/node/test/lab/clock.ts'

/**
 * A clock for QEMU that runs slower than the host's, so that an emulated processor appears faster to its guest.
 * Machines that share the clock agree on the time, whenever each one starts.
 */
export class SlowClock {
  readonly #startedAt = performance.now()
  readonly #rate: number

  /** @param rate guest seconds per host second */
  constructor(rate: number) {
    this.#rate = rate
  }

  /** Valid for a process that starts now. */
  commandPrefix(): string[] {
    const behindSeconds = ((performance.now() - this.#startedAt) / 1000) * (1 - this.#rate)
    return ['env', `LD_PRELOAD=${faketimeLibrary()}`, `FAKETIME=-${behindSeconds.toFixed(0)} x${this.#rate}`]
  }
}

const espOffset = '2M'

/**
 * Prepares a raw image for a slow clock. At boot, Linux expects timer ticks within a fixed number of TSC cycles and may
 * panic without them, and the TSC keeps the host's rate.
 */
export function disableTimerCheck(image: string): void {
  const esp = ['-i', `${image}@@${espOffset}`]
  const path = '::grub/grub.cfg'
  const config = execFileSync('mtype', [...esp, path], { encoding: 'utf8' })
  const input = config.replace('set common="', '$&no_timer_check ')
  if (input === config) throw new Error(`grub.cfg in ${image} has no common kernel arguments`)
  execFileSync('mcopy', ['-o', ...esp, '-', path], { input })
}
