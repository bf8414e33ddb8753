import { createPrivateKey } from 'node:crypto'
import { TextError, textOfError } from '@holdfast/api/contract/errors'
import { inEnglish, joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { nodeTextFor } from '@holdfast/api/contract/node-text-schema'
import { oneLine } from '@holdfast/api/contract/printable'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Authority } from '../../../../data/authority.ts'
import type { Listeners } from '../../../../data/changes.ts'
import type { Part } from '../../../../data/part.ts'
import { AlertSet, type Finding } from '../../../../platform/alerts.ts'
import { Job } from '../../../../platform/jobs/job.ts'
import { sentence } from '../../../../platform/sentence.ts'
import { asNodeText } from '../../../../platform/texts.ts'
import { systemActor } from '../../../../state/commands.ts'
import { isRestoreDrill } from '../../../../state/restore-drill.ts'
import { type AcmeState, coreScope } from '../../../../state/site-certificate.ts'
import { belongsTo, siteCertificateOf } from '../../../../state/site-names.ts'
import { servingEdges } from '../edge-delivery.ts'
import { renewalTime } from '../expiry.ts'
import { readFiles } from '../formats/read-files.ts'
import { holdOf, type Renewal, validateRenewal } from '../held-certificate.ts'
import { type NameContext, nameRules } from '../name-rules.ts'
import { createKey, createRequest } from '../signing-request.ts'
import type { CertificateStore } from '../store.ts'
import { orderFindings, outageFindings } from '../warnings.ts'
import { orderCertificate } from './order.ts'
import { type Ordering, renewNames, restoreNames } from './order-names.ts'
import { type Challenge, challengeCall } from './responder.ts'
import { RetrySchedule } from './retry-schedule.ts'

const renewalLimits = {
  checkMs: 5000,
  orderMs: 4 * 60_000,
  errorChars: 600,
}

export type RenewalOptions = NameContext &
  Pick<Authority, 'proposer' | 'nodeCalls' | 'alerts' | 'clock' | 'logger'> & { leads: () => boolean }

/** On the leader, orders and renews the certificates that come from an ACME server. */
export class AcmeRenewal implements Part {
  readonly name = 'acme-renewal'
  readonly #job = new Job({
    name: 'acme-renewal',
    everyMs: renewalLimits.checkMs,
    stalledAfterMs: Infinity,
    run: (signal) => this.#run(signal),
  })
  readonly jobs = [this.#job]
  readonly committed: Listeners = {
    edge: () => this.#job.wake(),
    setting: (keys) => {
      if (keys.some((key) => key.startsWith('certificate:') || key === 'certificate.anchors'))
        this.#job.wake()
    },
  }
  readonly #o: RenewalOptions
  readonly #store: CertificateStore
  readonly #alerts: AlertSet
  readonly #retries: RetrySchedule
  /** By scope: the ordered certificate that waits for its CA to be accepted. A new leader orders it again. */
  readonly #held = new Map<string, { acmeId: string; renewal: Renewal }>()

  constructor(options: RenewalOptions, store: CertificateStore) {
    this.#o = options
    this.#store = store
    this.#retries = new RetrySchedule(options.clock)
    this.#alerts = new AlertSet(options.alerts)
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { directory, leads, clock } = this.#o
    const all = new Set([coreScope, ...servingEdges(directory).map(({ scope }) => scope)])
    const scopes = leads() && !isRestoreDrill(directory) ? [...all] : []
    for (const [scope, { acmeId, renewal }] of this.#held) {
      const isCurrent = scopes.includes(scope) && siteCertificateOf(directory, scope).acme?.id === acmeId
      if (!isCurrent || renewal.certificate.view.notAfter <= clock.now()) this.#held.delete(scope)
    }
    this.#alerts.replace(
      scopes.flatMap((scope) => {
        const hold = this.#holdOf(scope)
        return [...(hold ? [hold] : orderFindings(directory, scope)), ...outageFindings(directory, scope)]
      }),
    )
    for (const scope of scopes) await this.#renewIfDue(scope, signal)
  }

  #holdOf(scope: string): Finding | null {
    const held = this.#held.get(scope)
    return held ? holdOf(held.renewal, this.#o.directory, this.#o.clock.now()) : null
  }

  /** Installs the ordered certificate, or records why it waits, so that nobody keeps waiting for the order. */
  async #installOrHold(scope: string, acme: AcmeState, renewal: Renewal): Promise<void> {
    const hold = holdOf(renewal, this.#o.directory, this.#o.clock.now())
    if (hold === null) {
      await this.#store.install(scope, renewal.certificate, systemActor, acme.id)
      this.#held.delete(scope)
    } else {
      this.#held.set(scope, { acmeId: acme.id, renewal })
      await this.#recordError(scope, acme, asNodeText(hold.message), true)
    }
  }

  async #recordError(scope: string, acme: AcmeState, text: NodeText, isHeld?: true): Promise<void> {
    const error = oneLine(inEnglish(text)).slice(0, renewalLimits.errorChars)
    if (error === acme.error) return
    const failure = { scope, acmeId: acme.id, error, errorText: nodeTextFor(error, text), isHeld }
    await this.#o.proposer.propose('certificate.orderFailed', systemActor, failure)
  }

  async #renewIfDue(scope: string, signal: AbortSignal): Promise<void> {
    const { directory, clock, logger } = this.#o
    const { acme, installed } = siteCertificateOf(directory, scope)
    if (acme === null) return
    const held = this.#held.get(scope)
    if (held?.acmeId === acme.id) return await this.#installOrHold(scope, acme, held.renewal)
    const isDue = acme.isPending || installed === null || clock.now() >= renewalTime(installed)
    const edge = directory.edges.get(scope)
    const attempt = { scope, acmeId: acme.id, linkChangedAt: edge?.metAt ?? null }
    if (!this.#retries.allows(attempt)) return
    const nodeProblems = new Map<string, Text>()
    const ordering: Ordering = {
      names: acme.config.names,
      omittedNames: acme.omittedNames,
      probe: async (name) => (scope === coreScope && !signal.aborted ? await this.#probe(name, acme) : null),
      order: (names) => {
        const limited = AbortSignal.any([signal, AbortSignal.timeout(renewalLimits.orderMs)])
        return this.#order(scope, { ...acme, config: { ...acme.config, names } }, nodeProblems, limited)
      },
    }
    try {
      // The edge node has to answer the challenge, so an order would only count against the CA's rate limits.
      if (isDue && edge?.node === null)
        throw new TextError(msg`The link to ${edge.name} is down. The order starts when the link returns.`)
      if (isDue) await renewNames(ordering)
      else if (!(await restoreNames(ordering))) return
      this.#retries.succeeded(attempt)
    } catch (cause) {
      signal.throwIfAborted()
      this.#retries.failed(attempt, cause)
      const text = joinTexts([sentence(asNodeText(textOfError(cause))), ...nodeProblems.values()])
      const problem = oneLine(inEnglish(text)).slice(0, renewalLimits.errorChars)
      logger.warn({ names: acme.config.names, problem }, 'an ACME order failed')
      await this.#recordError(scope, acme, text)
    }
  }

  /** An empty set of challenges has no effect between orders. */
  async #probe(name: string, { config }: AcmeState): ReturnType<Ordering['probe']> {
    const { directory, nodeCalls } = this.#o
    const node = [...directory.nodes.values()].find((each) => belongsTo(name, each.name))
    if (node === undefined) return null
    try {
      await nodeCalls.call(challengeCall, node.id, {
        type: config.challenge,
        httpPort: config.httpPort,
        challenges: [],
      })
      return 'reachable'
    } catch {
      return 'unreachable'
    }
  }

  /** @param nodeProblems receives, by node ID, the errors of nodes that cannot answer, which matter only if the order fails */
  async #order(
    scope: string,
    acme: AcmeState,
    nodeProblems: Map<string, Text>,
    signal: AbortSignal,
  ): Promise<void> {
    const { directory, nodeCalls, clock } = this.#o
    const { config } = acme
    // A name may resolve to any node that serves the certificate.
    const nodes = [
      ...(scope === coreScope ? directory.nodes.values() : []),
      ...servingEdges(directory).filter((edge) => edge.scope === scope),
    ]
    const send = (id: string, challenges: Challenge[]) =>
      nodeCalls.call(challengeCall, id, { type: config.challenge, httpPort: config.httpPort, challenges })
    const answering: string[] = []
    const publish = async (challenges: Challenge[]) => {
      await Promise.all(
        nodes.map(({ id, name }) =>
          send(id, challenges).then(
            () => answering.push(id),
            (error: unknown) => nodeProblems.set(id, joinTexts([name, textOfError(error)], ': ')),
          ),
        ),
      )
      if (answering.length === 0) throw new TextError(msg`No node can answer the challenge.`)
    }
    const key = await createKey(config.keyType)
    const chain = await orderCertificate({
      config,
      accountKey: this.#store.unseal(acme.sealedAccountKey),
      hmacKey: acme.sealedHmacKey && this.#store.unseal(acme.sealedHmacKey),
      csr: await createRequest(key, config.names),
      publish,
      signal,
    }).finally(() => Promise.allSettled(answering.map((id) => send(id, []))))
    const { certificates } = await readFiles([
      { name: 'The ACME server’s response', bytes: Buffer.from(chain) },
    ])
    const { installed } = siteCertificateOf(directory, scope)
    const renewal = await validateRenewal(
      { certificates, keys: [createPrivateKey(key)] },
      {
        source: 'acme',
        now: clock.now(),
        rules: nameRules(this.#o, scope),
        names: config.names,
        inService: installed?.chain,
      },
      installed,
    )
    await this.#installOrHold(scope, acme, renewal)
  }
}
