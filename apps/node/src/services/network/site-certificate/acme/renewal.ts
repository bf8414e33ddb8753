import { createPrivateKey } from 'node:crypto'
import { TextError, textOfError } from '@holdfast/api/contract/errors'
import { inEnglish, joinTexts, msg } from '@holdfast/api/contract/node-text'
import { nodeTextFor } from '@holdfast/api/contract/node-text-schema'
import { oneLine } from '@holdfast/api/contract/printable'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Authority } from '../../../../data/authority.ts'
import type { Listeners } from '../../../../data/changes.ts'
import type { Part } from '../../../../data/part.ts'
import { AlertSet } from '../../../../platform/alerts.ts'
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
import { type NameContext, nameRules } from '../name-rules.ts'
import { createKey, createRequest } from '../signing-request.ts'
import type { CertificateStore } from '../store.ts'
import { validate } from '../validate.ts'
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
      if (keys.some((key) => key.startsWith('certificate:'))) this.#job.wake()
    },
  }
  readonly #o: RenewalOptions
  readonly #store: CertificateStore
  readonly #alerts: AlertSet
  readonly #retries: RetrySchedule

  constructor(options: RenewalOptions, store: CertificateStore) {
    this.#o = options
    this.#store = store
    this.#retries = new RetrySchedule(options.clock)
    this.#alerts = new AlertSet(options.alerts)
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { directory, leads } = this.#o
    const all = new Set([coreScope, ...servingEdges(directory).map(({ scope }) => scope)])
    const scopes = leads() && !isRestoreDrill(directory) ? [...all] : []
    this.#alerts.replace(
      scopes.flatMap((scope) => [...orderFindings(directory, scope), ...outageFindings(directory, scope)]),
    )
    for (const scope of scopes) await this.#renewIfDue(scope, signal)
  }

  async #renewIfDue(scope: string, signal: AbortSignal): Promise<void> {
    const { directory, clock, proposer, logger } = this.#o
    const { acme, installed } = siteCertificateOf(directory, scope)
    if (acme === null) return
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
      const error = oneLine(inEnglish(text)).slice(0, renewalLimits.errorChars)
      logger.warn({ names: acme.config.names, problem: error }, 'an ACME order failed')
      if (error !== acme.error)
        await proposer.propose('certificate.orderFailed', systemActor, {
          scope,
          acmeId: acme.id,
          error,
          errorText: nodeTextFor(error, text),
        })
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
    const certificate = await validate(
      { certificates, keys: [createPrivateKey(key)] },
      {
        source: 'acme',
        now: clock.now(),
        rules: nameRules(this.#o, scope),
        names: config.names,
        inService: siteCertificateOf(directory, scope).installed?.chain,
      },
    )
    await this.#store.install(scope, certificate, systemActor, acme.id)
  }
}
