import type { X509Certificate } from 'node:crypto'
import { joinTexts, msg } from '@holdfast/api/contract/node-text'
import type { Part } from '../../../data/part.ts'
import { AlertSet, type Alerts, type Finding, utcValue } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Directory } from '../../../state/directory.ts'
import { isRestoreDrill } from '../../../state/restore-drill.ts'
import { caCertificates, quote } from '../../../trust/certificate-problem.ts'
import { endpointsOf, fetchChain, hostPort, type TlsEndpoint, type TlsServer } from './certificate-probe.ts'
import { discoverServers, type TlsPeer, tlsPeers } from './tls-peers.ts'

export const expiryLimits = {
  checkMs: 30_000,
  /** A webhook or mail relay can be idle for months, so its certificate is fetched separately. */
  probeMs: 3_600_000,
  probesPerCheck: 20,
  warningMs: 14 * 86_400_000,
  /** Automatic renewal usually begins with a third of the lifetime left, so a short-lived certificate warns later than that. */
  lifetimeShare: 1 / 6,
} as const

interface Options {
  directory: Directory
  alerts: Pick<Alerts, 'raise' | 'clear'>
  clock: Pick<Clock, 'now' | 'monotonic'>
  leads: () => boolean
}

interface Probed {
  endpoint: TlsEndpoint
  /** Empty until a handshake has succeeded. */
  chain: X509Certificate[]
}

interface Watched {
  peer: TlsPeer
  discovered: TlsServer[]
  probed: Probed[]
  /** Monotonic. */
  probedAt: number
}

/** On the leader, warns before the certificate or configured CA of one of the site's servers expires. */
export class CertificateExpiry implements Part {
  readonly name = 'certificate-expiry'
  readonly jobs = [
    new Job({ name: 'certificate-expiry', everyMs: expiryLimits.checkMs, run: (stop) => this.#check(stop) }),
  ]
  readonly #o: Options
  readonly #raised: AlertSet
  /** By the peer's whole configuration, so that a change is probed at once. */
  #known = new Map<string, Watched>()

  constructor(options: Options) {
    this.#o = options
    this.#raised = new AlertSet(options.alerts)
  }

  async #check(signal: AbortSignal): Promise<void> {
    const { directory, clock, leads } = this.#o
    this.#known = new Map(
      (leads() && !isRestoreDrill(directory) ? [...tlsPeers(directory)] : []).map((peer) => {
        const key = JSON.stringify(peer)
        return [key, this.#known.get(key) ?? { peer, discovered: [], probed: [], probedAt: -Infinity }]
      }),
    )
    const known = [...this.#known.values()]
    const due = known.filter(({ probedAt }) => clock.monotonic() - probedAt >= expiryLimits.probeMs)
    await Promise.all(due.slice(0, expiryLimits.probesPerCheck).map((each) => this.#probe(each, signal)))
    this.#raised.replace(known.flatMap((each) => findingOf(each, clock.now()) ?? []))
  }

  /** A failed step keeps its previous result, because an unreachable server has not renewed its certificate. */
  async #probe(watched: Watched, signal: AbortSignal): Promise<void> {
    const { clock } = this.#o
    const { peer, discovered, probed } = watched
    watched.probedAt = clock.monotonic()
    watched.discovered = await discoverServers(peer, clock).catch(() => discovered)
    const servers = new Map([peer.server, ...watched.discovered].map((server) => [nameOf(server), server]))
    const probeAll = async ([name, server]: [string, TlsServer]): Promise<Probed[]> => {
      const previous = probed.filter(({ endpoint }) => nameOf(endpoint) === name)
      const endpoints = await endpointsOf(server).catch(() => previous.map(({ endpoint }) => endpoint))
      return await Promise.all(
        endpoints.map(async (endpoint) => {
          const last = previous.find((each) => each.endpoint.address === endpoint.address)
          return { endpoint, chain: (await fetchChain(endpoint, clock, signal)) ?? last?.chain ?? [] }
        }),
      )
    }
    watched.probed = (await Promise.all([...servers].map(probeAll))).flat()
  }
}

const nameOf = ({ host, port }: TlsServer): string => hostPort(host, port)

const endOf = ({ validToDate }: X509Certificate): number => validToDate.getTime()

function warnAt(certificate: X509Certificate): number {
  const lifetimeMs = endOf(certificate) - certificate.validFromDate.getTime()
  return endOf(certificate) - Math.min(expiryLimits.warningMs, lifetimeMs * expiryLimits.lifetimeShare)
}

/** The certificates on which a connection depends. */
function certificatesInUse(chain: X509Certificate[], ca: string | null): X509Certificate[] {
  const [leaf, ...issuers] = chain
  // A configured CA matters only if the server uses it. Without the server's chain, any of them may.
  const saved = caCertificates(ca).filter(
    (each) => !leaf || chain.some(({ issuer }) => issuer === each.subject),
  )
  // TLS prefers a configured CA to the server's copy, so only a configured one counts as a renewal.
  const isRenewed = (old: X509Certificate) =>
    saved.some((each) => each.subject === old.subject && endOf(each) > endOf(old))
  return [...chain.slice(0, 1), ...[...issuers, ...saved].filter((each) => !isRenewed(each))]
}

function findingOf({ peer: { id, noun, ca, server }, probed }: Watched, now: number): Finding | null {
  const reached = probed.filter(({ chain }) => chain.length > 0)
  const unreached: Probed = { endpoint: { ...server, address: server.host }, chain: [] }
  const [first] = (reached.length > 0 ? reached : [unreached])
    .flatMap((each) => certificatesInUse(each.chain, ca).map((certificate) => ({ ...each, certificate })))
    .filter(({ certificate }) => now >= warnAt(certificate))
    .sort((a, b) => endOf(a.certificate) - endOf(b.certificate))
  if (first === undefined) return null
  const { certificate, chain, endpoint } = first
  const hasExpired = now >= endOf(certificate)
  const address = endpoint.address === endpoint.host ? '' : `, ${endpoint.address}`
  const place = quote(nameOf(endpoint)) + address
  const [subject, at] = [quote(certificate.subject), utcValue(endOf(certificate))]
  const message =
    certificate === chain[0]
      ? [
          hasExpired
            ? msg`The certificate of ${noun} (${place}) expired at ${at}.`
            : msg`The certificate of ${noun} (${place}) expires at ${at}.`,
          msg`Renew it on that server; connections fail without a valid one.`,
        ]
      : [
          hasExpired
            ? msg`The CA certificate "${subject}" of ${noun} (${place}) expired at ${at}.`
            : msg`The CA certificate "${subject}" of ${noun} (${place}) expires at ${at}.`,
          msg`Replace it, or remove it if it is obsolete.`,
        ]
  return {
    level: hasExpired ? 'alert' : 'warning',
    code: `certificate-expiry:${id}`,
    message: joinTexts(message),
  }
}
