import { msg } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Config } from '../../../config/config.ts'
import type { Authority } from '../../../data/authority.ts'
import type { Listeners } from '../../../data/changes.ts'
import type { Part, Parts } from '../../../data/part.ts'
import { AlertSet, type Finding } from '../../../platform/alerts.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { coreScope } from '../../../state/site-certificate.ts'
import { reservedNames } from '../../../state/site-names.ts'
import { ChallengeResponder } from './acme/responder.ts'
import { expiryFindings } from './expiry.ts'
import { CertificateStore } from './store.ts'
import { type Validated, validatedSchema } from './validate.ts'
import { clientFindings, coverageFindings } from './warnings.ts'

/** Certificates in node.db: the last valid one from this node's files, and the one that the core sent to this edge node. */
type LocalSource = 'files' | 'core'

interface Options
  extends Pick<Authority, 'directory' | 'folder' | 'proposer' | 'values' | 'alerts' | 'clock'> {
  config: Pick<Config, 'host' | 'services' | 'failover'>
  parts: Pick<Parts, 'tell'>
  leads: () => boolean
}

/** The site certificate that this process serves. */
export class ServedCertificate implements Part {
  readonly name = 'site-certificate'
  readonly #job = new Job({
    name: 'site-certificate',
    everyMs: 5000,
    runsAtStart: true,
    run: () => this.#refresh(),
  })
  readonly jobs = [this.#job]
  readonly committed: Listeners = {
    setting: (keys) => {
      if (keys.includes(`certificate:${coreScope}`)) this.start()
    },
  }
  readonly store: CertificateStore
  readonly challenges: ChallengeResponder
  current: { key: string; cert: string; names: string[] } | null = null
  view: Validated['view'] | null = null
  /** The reason why this node refuses its certificate files. */
  fileError: Text | null = null
  readonly #o: Options
  readonly #alerts: AlertSet

  constructor(options: Options) {
    this.#o = options
    this.#alerts = new AlertSet(options.alerts)
    this.store = new CertificateStore(options)
    this.challenges = new ChallengeResponder(options.config.host)
  }

  start(): void {
    try {
      this.#refresh()
    } catch {
      // A joining node gets the CA key later. The job retries, and raises an alert if the failure lasts.
      this.#job.wake()
    }
  }

  stop(): void {
    this.challenges.close()
    this.#alerts.replace([])
  }

  serves(name: string): boolean {
    return this.current?.names.includes(name) ?? false
  }

  local(source: LocalSource): Validated | null {
    const row = this.#o.values.read(`site-certificate.${source}`)
    return row && (validatedSchema.safeParse(row.value).data ?? null)
  }

  setLocal(source: LocalSource, certificate: Validated | null): void {
    if (certificate === null) this.#o.values.forget(`site-certificate.${source}`)
    else this.#o.values.note(`site-certificate.${source}`, certificate)
    this.start()
  }

  #refresh(): void {
    const { directory, parts, clock, config, leads } = this.#o
    const local = this.local('files') ?? this.local('core')
    const certificate = local ?? this.store.installed(coreScope)
    this.view = certificate?.view ?? null
    const reserved = reservedNames(directory)
    const all = certificate?.view.names ?? []
    const names = all.filter((name) => !reserved.includes(name))
    const next = certificate && { key: certificate.key, cert: certificate.chain, names }
    if (JSON.stringify(next) !== JSON.stringify(this.current)) {
      this.current = next
      void parts.tell('siteCertificate')
    }
    // The leader reports the shared certificate, and worker processes report nothing.
    const reports = certificate !== null && config.services.includes('log') && (local !== null || leads())
    const conflicts = all.filter((name) => reserved.includes(name)).map(conflictFinding)
    this.#alerts.replace([
      ...(reports
        ? [
            ...expiryFindings(certificate.view, clock.now()),
            ...clientFindings(certificate.chain),
            ...conflicts,
          ]
        : []),
      ...(config.services.includes('log') && leads() ? coverageFindings(directory, coreScope, config) : []),
    ])
  }
}

const conflictFinding = (name: string): Finding => ({
  level: 'warning',
  code: `site-certificate-name:${name}`,
  message: msg`The site certificate is not served for ${name}, because nodes now rely on that name. Use another name for one of them.`,
})
