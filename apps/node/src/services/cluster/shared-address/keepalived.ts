import { chmodSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { AppliancePaths } from '../../../machine/paths.ts'
import {
  type AddressFiles,
  type AddressRequest,
  addressFiles,
} from '../../../machine/shared-address/files.ts'
import { interfaceIndex, ownInterfaces } from '../../../platform/addresses.ts'
import { verbatim } from '../../../platform/texts.ts'
import { withdrawn } from './priority.ts'

/** keepalived runs its check every second. */
const checkedWithinSeconds = 6
/** Root fails, for example, while the interface has no address yet. */
const repeatRequestSeconds = 15

/** Unlike the wall clock, the daemon and keepalived's check read it alike, and nobody sets it. */
export const uptimeSeconds = (): number => Number.parseFloat(readFileSync('/proc/uptime', 'latin1'))

function read(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}

/** The name and index of the interface that has an address. */
function interfaceWith(own: string): string | undefined {
  const found = Object.entries(ownInterfaces()).find(([, list]) =>
    list?.some(({ address }) => address === own),
  )
  return found && `${found[0]} ${interfaceIndex(found[1])}`
}

/** The daemon's side of machine/shared-address/files.ts. The files are in memory, so it accesses them synchronously. */
export class Keepalived {
  readonly #paths: AppliancePaths
  readonly #files: AddressFiles
  #request = { text: '', at: 0 }
  #interface: string | undefined
  #priority: number | null = null
  #isProbing: boolean | null = null
  #checkedAt = -Infinity

  constructor(paths: AppliancePaths) {
    this.#paths = paths
    this.#files = addressFiles(paths)
  }

  /** The reason why this machine cannot run keepalived; null: it can. */
  get unsupported(): NodeText | null {
    if (!existsSync(this.#paths.sharedAddress))
      return msg`Only the appliance and the Debian package can hold a shared address. Use a load balancer for containers.`
    return existsSync(this.#paths.keepalivedProgram) && existsSync(this.#paths.arpingProgram)
      ? null
      : msg`keepalived or arping is not installed. Run: apt install keepalived iputils-arping`
  }

  get isRunning(): boolean {
    // The file is empty for a moment during each check.
    this.#checkedAt = Number.parseFloat(read(this.#files.checked)) || this.#checkedAt
    return uptimeSeconds() - this.#checkedAt < checkedWithinSeconds
  }

  get problem(): NodeText | null {
    const problem = read(this.#files.problem).slice(0, 300)
    if (problem !== '') return verbatim(problem)
    return this.isRunning ? null : msg`keepalived is not running.`
  }

  request(request: AddressRequest | null): void {
    const text = JSON.stringify(request)
    // Root selects the interface, so the request is repeated when the member's address moves, for example to a bond.
    const current = (request && interfaceWith(request.own)) ?? this.#interface
    const isKnown = text === this.#request.text && current === this.#interface
    this.#interface = current
    if (request === null) {
      if (!isKnown && existsSync(this.#files.request)) this.#write(this.#files.request, text)
      this.#request = { text, at: 0 }
    } else if (!isKnown || (uptimeSeconds() - this.#request.at > repeatRequestSeconds && this.problem)) {
      this.#write(this.#files.request, text)
      this.#request = { text, at: uptimeSeconds() }
    }
  }

  setPriority(priority: number): void {
    if (priority === this.#priority) return
    this.#write(this.#files.withdrawn, `${Number(priority === withdrawn)}\n`)
    this.#write(this.#files.priority, `${priority}\n`)
    this.#priority = priority
  }

  /** While this is on, keepalived sends an ARP probe for the address every second. */
  setProbing(isProbing: boolean): void {
    if (isProbing !== this.#isProbing) this.#write(this.#files.probing, isProbing ? '1\n' : '')
    this.#isProbing = isProbing
  }

  /** `startedAt` is an uptime in seconds. A failed probe counts as unanswered, because 2 holders are better than none. */
  get latestProbe(): { startedAt: number; isAnswered: boolean } | null {
    const [, uptime, status] = /^(\S+) (\d+)\n/.exec(read(this.#files.probed)) ?? []
    return uptime === undefined ? null : { startedAt: Number(uptime), isAnswered: status === '1' }
  }

  heartbeat(validMs: number): void {
    this.#write(this.#files.heartbeat, `${process.pid} ${Math.round(uptimeSeconds() * 100 + validMs / 10)}\n`)
  }

  #write(path: string, text: string): void {
    const temporary = join(this.#paths.sharedAddress, 'next')
    writeFileSync(temporary, text)
    // keepalived runs without the capability to read other users' private files.
    chmodSync(temporary, 0o644)
    renameSync(temporary, path)
  }
}
