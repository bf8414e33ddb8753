/** The versions that may run in one facility: docs/operating/update.md, "Mixed versions". The newer node enforces the rule. */
import { inEnglish, joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Alerts } from './alerts.ts'
import type { Logger } from './logger.ts'
import { compareVersions, isVersion, majorVersion, minorVersion } from './versions.ts'

const maxMinorGap = 1

export interface NodeVersion {
  /** Null: the core of an edge node or relay. */
  name: string | null
  version: string
}

/** The oldest version that may run beside this one. */
export const oldestCompatible = (version: string): string =>
  `${majorVersion(version)}.${Math.max(0, minorVersion(version) - maxMinorGap)}.0`

/** An unknown version passes, because a single node may have none in its own record. */
export const isTooOld = (version: string, newer: string): boolean =>
  isVersion(version) && isVersion(newer) && compareVersions(version, oldestCompatible(newer)) < 0

/** Whether a version has a lower major or minor number than another. */
export const isEarlierRelease = (version: string, other: string): boolean =>
  isVersion(version) &&
  (majorVersion(version) - majorVersion(other) || minorVersion(version) - minorVersion(other)) < 0

/** @returns the refusal, which names the update to make; null if the node may run beside the newer version */
export function whyTooOld({ name, version }: NodeVersion, newer: string): NodeText | null {
  if (!isTooOld(version, newer)) return null
  const oldest = oldestCompatible(newer)
  return name === null
    ? msg`The core runs version ${version}, which is too old to work with ${newer}. Update it to ${oldest} or later first.`
    : msg`The node ${name} runs version ${version}, which is too old to work with ${newer}. Update it to ${oldest} or later first.`
}

/** Checks the nodes that this one meets, and reports the refused ones in the log and in an alert. */
export class VersionGuard {
  readonly #version: string
  readonly #alerts: Pick<Alerts, 'raise' | 'clear'>
  readonly #logger: Pick<Logger, 'error'>
  /** By node id. */
  readonly #refusals = new Map<string, NodeText>()

  constructor(version: string, alerts: Pick<Alerts, 'raise' | 'clear'>, logger: Pick<Logger, 'error'>) {
    this.#version = version
    this.#alerts = alerts
    this.#logger = logger
  }

  /** @returns the refusal, which lasts until the node passes a check or is forgotten; null if it passes */
  check(id: string, node: NodeVersion): string | null {
    const refusal = whyTooOld(node, this.#version)
    if (refusal === null) this.forget(id)
    else this.refuse(id, refusal)
    return this.refusalOf(id)
  }

  refuse(id: string, refusal: NodeText): void {
    if (inEnglish(refusal) === this.refusalOf(id)) return
    this.#logger.error(inEnglish(refusal))
    this.#refusals.set(id, refusal)
    this.#report()
  }

  refusalOf(id: string): string | null {
    const refusal = this.#refusals.get(id)
    return refusal === undefined ? null : inEnglish(refusal)
  }

  forget(id: string): void {
    if (this.#refusals.delete(id)) this.#report()
  }

  #report(): void {
    if (this.#refusals.size === 0) this.#alerts.clear('version-gap')
    else this.#alerts.raise('alert', 'version-gap', joinTexts([...this.#refusals.values()]))
  }
}
