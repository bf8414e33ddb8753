import type { Caller } from '@holdfast/api/contract/calls'
import type {
  CertificateApi,
  CertificateImport,
  CertificateRequest,
  CertificateSetAcme,
  CertificateStatus,
  CertificateTarget,
} from '@holdfast/api/contract/certificate'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { withTexts } from '@holdfast/api/contract/text-fields'
import type { Config } from '../../../config/config.ts'
import type { Authority } from '../../../data/authority.ts'
import { randomToken } from '../../../platform/random.ts'
import { callerActor } from '../../../state/commands.ts'
import { coreSupports } from '../../../state/feature-gates.ts'
import { isRestoreDrill } from '../../../state/restore-drill.ts'
import { type AcmeState, coreScope, installationId } from '../../../state/site-certificate.ts'
import { installedNames, siteCertificateOf } from '../../../state/site-names.ts'
import { caCertificates } from '../../../trust/certificate-problem.ts'
import { servingEdges } from './edge-delivery.ts'
import { expiryState, renewalTime } from './expiry.ts'
import type { FileSource } from './file-source.ts'
import { readFiles } from './formats/read-files.ts'
import { droppedNamesRisk, refuseRisks } from './lockout.ts'
import { checkNames, type NameContext, nameRules } from './name-rules.ts'
import { refusal } from './refusal.ts'
import type { ServedCertificate } from './served.ts'
import { createKey, createRequest } from './signing-request.ts'
import type { CertificateStore } from './store.ts'
import { validate } from './validate.ts'
import { clientFindings, coverageFindings, orderError, outageFindings } from './warnings.ts'

type Options = NameContext &
  Pick<Authority, 'proposer' | 'clock'> & {
    siteCertificate: ServedCertificate
    config: Pick<Config, 'failover'>
  }

export class CertificateService implements CertificateApi {
  readonly #o: Options
  readonly #files: Pick<FileSource, 'view'>
  readonly #store: CertificateStore

  constructor(options: Options, files: Pick<FileSource, 'view'>) {
    this.#o = options
    this.#files = files
    this.#store = options.siteCertificate.store
  }

  status({ edge }: CertificateTarget = {}): CertificateStatus {
    const { directory, clock, siteCertificate } = this.#o
    const scope = this.#scope(edge)
    const stored = siteCertificateOf(directory, scope)
    const { installed, request, acme } = stored
    const files = scope === coreScope ? this.#files.view() : null
    const { view, chain } = (files && siteCertificate.local('files')) ?? installed ?? {}
    const findings = [
      ...clientFindings(chain),
      ...outageFindings(directory, scope),
      ...coverageFindings(directory, scope, this.#o.config),
    ]
    return {
      certificate: view ? { ...view, state: expiryState(view, clock.now()) } : null,
      request: request && { names: request.names, csr: request.csr },
      acme: acme && {
        ...acme.config,
        isOrdering: acme.isPending && acme.error === null,
        renewsAt: installed && !acme.isPending ? renewalTime(installed) : null,
        ...(acme.error !== null && acme.isHeld && { isHeld: true }),
        ...withTexts({ error: orderError(acme) }),
      },
      files,
      ...withTexts({ warnings: findings.map(({ message }) => message) }),
      isDeliveryPending: scope !== coreScope && stored.delivered !== installationId(stored),
      edges: this.#edges().map(({ id, name }) => ({ id, name, names: installedNames(directory, id) })),
    }
  }

  async request({ edge, names, keyType, subject }: CertificateRequest, caller: Caller) {
    const scope = this.#writableScope(edge)
    checkNames(names, nameRules(this.#o, scope))
    const pending = siteCertificateOf(this.#o.directory, scope).request
    // The CA may already be issuing a certificate for the pending key.
    const key =
      pending?.keyType === keyType ? this.#store.unseal(pending.sealedKey) : await createKey(keyType)
    const csr = await createRequest(key, names, subject)
    const request = { names, keyType, csr, sealedKey: await this.#store.seal(key) }
    await this.#o.proposer.propose('certificate.request', callerActor(caller), { scope, request })
    return { names, csr }
  }

  async import({ edge, files, passphrase, names, confirm }: CertificateImport, caller: Caller) {
    const scope = this.#writableScope(edge)
    const decoded = files.map(({ name, data }) => ({ name, bytes: Buffer.from(data, 'base64') }))
    const { request } = siteCertificateOf(this.#o.directory, scope)
    const certificate = await validate(await readFiles(decoded, passphrase), {
      source: 'import',
      now: this.#o.clock.now(),
      rules: nameRules(this.#o, scope),
      names,
      confirm,
      request: request && { names: request.names, key: this.#store.unseal(request.sealedKey) },
      previous: this.#store.installed(scope),
    })
    await this.#store.install(scope, certificate, callerActor(caller))
    return this.status({ edge })
  }

  async setAcme({ edge, eabHmacKey, confirm, ...config }: CertificateSetAcme, caller: Caller) {
    const scope = this.#writableScope(edge)
    checkNames(config.names, nameRules(this.#o, scope))
    caCertificates(config.ca)
    const { acme } = siteCertificateOf(this.#o.directory, scope)
    // An external account binding is often valid for only 1 account, so the account stays.
    const account =
      acme?.config.directoryUrl === config.directoryUrl && acme.config.eabKeyId === config.eabKeyId
        ? acme
        : null
    const sealedHmacKey = eabHmacKey ? await this.#store.seal(eabHmacKey) : (account?.sealedHmacKey ?? null)
    if ((config.eabKeyId === null) !== (sealedHmacKey === null))
      throw refusal('An external account binding needs both the key ID and the HMAC key.')
    if (!confirm) refuseRisks(droppedNamesRisk(installedNames(this.#o.directory, scope), config.names))
    const sealedAccountKey =
      account?.sealedAccountKey ?? (await this.#store.seal(await createKey('ecdsa-p256')))
    await this.#order(scope, { config, sealedAccountKey, sealedHmacKey }, caller)
    return this.status({ edge })
  }

  async renew({ edge }: CertificateTarget, caller: Caller) {
    const scope = this.#scope(edge)
    const { acme } = siteCertificateOf(this.#o.directory, scope)
    if (acme === null)
      throw new HoldfastError('conflict', 'ACME is not set up. Import a renewed certificate instead.')
    await this.#order(scope, acme, caller)
    return this.status({ edge })
  }

  async acceptCa({ anchor }: { anchor: string }, caller: Caller): Promise<void> {
    if (!coreSupports(this.#o.directory, 'acceptedAnchors'))
      throw new HoldfastError('conflict', 'No certificate waits for this until every core node is updated.')
    await this.#o.proposer.propose('certificate.acceptCa', callerActor(caller), { anchor })
  }

  async remove({ edge, requestOnly }: CertificateTarget & { requestOnly: boolean }, caller: Caller) {
    const scope = this.#scope(edge)
    const { installed, request, acme } = siteCertificateOf(this.#o.directory, scope)
    if (installed || request || acme)
      await this.#o.proposer.propose('certificate.remove', callerActor(caller), { scope, requestOnly })
    else this.#refuseFiles(scope)
    return this.status({ edge })
  }

  async #order(
    scope: string,
    acme: Omit<AcmeState, 'id' | 'isPending' | 'error' | 'omittedNames'>,
    caller: Caller,
  ): Promise<void> {
    if (isRestoreDrill(this.#o.directory))
      throw new HoldfastError('conflict', 'A restore drill orders no certificates.')
    await this.#o.proposer.propose('certificate.order', callerActor(caller), {
      scope,
      acme: { ...acme, id: randomToken(12) },
    })
  }

  #edges() {
    return servingEdges(this.#o.directory).filter(({ isGateway }) => !isGateway)
  }

  #scope(edge: string | undefined): string {
    if (edge === undefined) return coreScope
    const found = this.#edges().find(({ id, name }) => id === edge || name === edge)
    if (found === undefined) throw new HoldfastError('not-found', `There is no edge node named ${edge}.`)
    return found.id
  }

  #writableScope(edge: string | undefined): string {
    const scope = this.#scope(edge)
    this.#refuseFiles(scope)
    return scope
  }

  #refuseFiles(scope: string): void {
    const files = this.#files.view()
    if (scope === coreScope && files !== null)
      throw new HoldfastError(
        'conflict',
        `This node reads its site certificate from ${files.path}. Replace that file, or unset tlsCertFile.`,
      )
  }
}
