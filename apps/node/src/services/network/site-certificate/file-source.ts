import { createHash } from 'node:crypto'
import { readFile, stat } from 'node:fs/promises'
import { type CertificateStatus, certificateLimits } from '@holdfast/api/contract/certificate'
import { textOfError } from '@holdfast/api/contract/errors'
import { inEnglish, msg } from '@holdfast/api/contract/node-text'
import { withTexts } from '@holdfast/api/contract/text-fields'
import type { Config } from '../../../config/config.ts'
import type { Authority } from '../../../data/authority.ts'
import type { Part, Status } from '../../../data/part.ts'
import { AlertSet } from '../../../platform/alerts.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { systemActor } from '../../../state/commands.ts'
import { siteNamesOf } from '../../../state/site-names.ts'
import { type CertificateFile, readFiles } from './formats/read-files.ts'
import { holdOf, type Renewal, validateRenewal } from './held-certificate.ts'
import { nameRules } from './name-rules.ts'
import { refusal } from './refusal.ts'
import type { ServedCertificate } from './served.ts'

/** The files are polled, because a watch misses the symbolic link that Kubernetes and certbot replace. */
const everyMs = 2000

export interface FileSourceOptions
  extends Pick<Authority, 'directory' | 'folder' | 'proposer' | 'alerts' | 'clock' | 'logger'> {
  config: Config
  siteCertificate: ServedCertificate
}

/** Loads the site certificate from `tlsCertFile` and `tlsKeyFile`, and reloads it when they change. */
export class FileSource implements Part {
  readonly name = 'site-certificate-files'
  readonly jobs: Job[]
  /** A separate job, so that reloading does not wait for a quorum. */
  readonly #reporting = new Job({
    name: 'site-certificate-report',
    everyMs: 10_000,
    runsAtStart: true,
    run: () => this.#report(),
  })
  readonly #o: FileSourceOptions
  readonly #held: AlertSet
  #loadedHash = ''
  /** The valid content of the files, until it is served. */
  #next: { hash: string; renewal: Renewal } | null = null

  constructor(options: FileSourceOptions) {
    this.#o = options
    this.#held = new AlertSet(options.alerts)
    this.jobs = [this.#reporting]
    if (options.config.tlsCertFile !== null)
      this.jobs.push(new Job({ name: 'site-certificate-files', everyMs, run: () => this.#reload() }))
  }

  async start(): Promise<void> {
    const { config, siteCertificate } = this.#o
    if (config.tlsCertFile !== null) await this.#reload()
    else if (siteCertificate.local('files') !== null) siteCertificate.setLocal('files', null)
  }

  /** A new node has no previous certificate to keep. Clients that trust only the site's CA must go to the nodes that have one. */
  status(): Pick<Status, 'noTraffic'> {
    const { directory, folder, siteCertificate } = this.#o
    const { nodeId } = folder.identity
    const isLacking =
      siteCertificate.fileError !== null && siteCertificate.current === null && directory.nodes.has(nodeId)
    const isServedElsewhere = () =>
      [...directory.nodes.keys()].some((id) => id !== nodeId && siteNamesOf(directory, id).length > 0)
    return {
      noTraffic:
        isLacking && isServedElsewhere() ? 'the node lacks the site certificate of the other nodes' : null,
    }
  }

  view(): CertificateStatus['files'] {
    const { config, folder, siteCertificate } = this.#o
    const path = config.tlsCertFile
    return path === null
      ? null
      : { node: folder.identity.nodeName, path, ...withTexts({ error: siteCertificate.fileError }) }
  }

  async #reload(): Promise<void> {
    const { alerts, logger, siteCertificate } = this.#o
    try {
      await this.#load()
      siteCertificate.fileError = null
      alerts.clear('site-certificate-files')
    } catch (error) {
      this.#held.replace([])
      const problem = textOfError(error)
      if (siteCertificate.fileError === null)
        logger.warn({ problem: inEnglish(problem) }, 'the site certificate files were refused')
      siteCertificate.fileError = problem
      alerts.raise(
        'warning',
        'site-certificate-files',
        siteCertificate.current === null
          ? msg`The site certificate files were refused, and the node has no site certificate. ${problem}`
          : msg`The site certificate files were refused, and the previous certificate stays in use. ${problem}`,
      )
    }
  }

  async #load(): Promise<void> {
    const { config, directory, siteCertificate, clock, logger } = this.#o
    const files = await Promise.all(
      [config.tlsCertFile, config.tlsKeyFile].filter((path) => path !== null).map(readLimited),
    )
    const hash = files.reduce((sum, { bytes }) => sum.update(bytes), createHash('sha256')).digest('hex')
    if (hash === this.#loadedHash) return this.#held.replace([])
    if (this.#next?.hash !== hash || this.#next.renewal.certificate.view.notAfter <= clock.now())
      this.#next = { hash, renewal: await this.#validate(files) }
    const { renewal } = this.#next
    const hold = holdOf(renewal, directory, clock.now())
    this.#held.replace(hold === null ? [] : [hold])
    if (hold !== null) return
    const { certificate } = renewal
    this.#next = null
    siteCertificate.setLocal('files', certificate)
    this.#loadedHash = hash
    this.#reporting.wake()
    logger.info({ names: certificate.view.names }, 'loaded the site certificate files')
  }

  async #validate(files: CertificateFile[]): Promise<Renewal> {
    const { config, siteCertificate, clock } = this.#o
    const { current, view } = siteCertificate
    const previous = siteCertificate.local('files')
    return validateRenewal(
      await readFiles(files),
      {
        source: 'files',
        now: clock.now(),
        rules: nameRules(this.#o),
        names: config.tlsNames.length > 0 ? config.tlsNames : undefined,
        previous,
        inService: previous?.chain,
      },
      current && view && { view, chain: current.cert },
    )
  }

  async #report(): Promise<void> {
    const { directory, folder, proposer, siteCertificate } = this.#o
    const node = folder.identity.nodeId
    // Edge nodes are not listed: the core does not trust the names that they claim.
    if (!directory.nodes.has(node)) return
    const view = siteCertificate.local('files')?.view ?? null
    const reported = directory.settings.get('certificate.files')[node]
    if (view?.fingerprint !== reported?.fingerprint || view?.names.join() !== reported?.names.join())
      await proposer.propose('certificate.reportFiles', systemActor, { node, view })
  }
}

async function readLimited(path: string): Promise<CertificateFile> {
  const unreadable = ({ code = 'unknown' }: NodeJS.ErrnoException): never => {
    throw refusal(`${path} cannot be read (${code}).`)
  }
  const file = await stat(path).catch(unreadable)
  if (!file.isFile() || file.size > certificateLimits.fileBytes)
    throw refusal(`${path} is not a regular file of at most ${certificateLimits.fileBytes} bytes.`)
  return { name: path, bytes: await readFile(path).catch(unreadable) }
}
