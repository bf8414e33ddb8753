import { createHmac, timingSafeEqual } from 'node:crypto'
import type { CaApi, CaLaggard, CaReplace, CaView } from '@holdfast/api/contract/ca'
import type { Caller } from '@holdfast/api/contract/calls'
import { checkHost } from '@holdfast/api/contract/domain'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { DataFolder } from '../../../data/data-folder.ts'
import type { Part } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Turns } from '../../../platform/turns.ts'
import { beingReplaced, knownNames } from '../../../state/ca-change.ts'
import { callerActor, systemActor } from '../../../state/commands.ts'
import type { Directory, SessionRecord } from '../../../state/directory.ts'
import { sharedAddressOf } from '../../../state/shared-address.ts'
import { fingerprint, keyHash } from '../../../trust/certificates.ts'
import { prepareAuthority } from '../../../trust/files.ts'
import { permittedNames, publicOf } from '../../../trust/name-constraints.ts'
import { keptNames } from './kept-names.ts'

const dayMs = 24 * 60 * 60_000
/** Laggards that are named; the others are counted. */
const maxNamed = 500

export interface CaOptions {
  folder: DataFolder
  directory: Directory
  proposer: Proposer
  clock: Pick<Clock, 'now'>
  /** Resolves when this node serves by the certificates that the state asks for. */
  renewed: () => Promise<void>
}

/** The facility's CA, and how another one takes its place while everybody is served. */
export class CaService implements CaApi {
  private readonly o: CaOptions
  /** There is one place for the key of a CA that waits: a second one must not take it. */
  private readonly replacing = new Turns(0)

  constructor(options: CaOptions) {
    this.o = options
  }

  status(): CaView {
    const { directory, clock } = this.o
    const { domain, ca, isOverlap } = knownNames(directory, clock.now())
    const certificate = ca?.certificate ?? this.o.folder.trust.authority.certificate
    const permitted = permittedNames(certificate)
    return {
      fingerprint: fingerprint(certificate).colons,
      domain,
      publicNames: permitted && publicOf(permitted).filter((name) => name !== domain),
      former:
        isOverlap && ca !== null ? { endsAt: ca.endsAt, ...this.laggards(keyHash(ca.certificate)) } : null,
    }
  }

  /** 1 the new CA, vouched for by the present one · 2 every node is told by the log · 3 each takes its key and its own certificates. */
  async replace({ domain, publicNames, days }: CaReplace, caller: Caller): Promise<CaView> {
    const { folder, directory, proposer, clock } = this.o
    using _ = await this.replacing.take('ca')
    if (knownNames(directory, clock.now()).isOverlap) throw beingReplaced()
    const asked = [domain, ...publicNames]
    const present = permittedNames(folder.trust.authority.certificate)
    const prepared = await prepareAuthority(folder.path, {
      facility: directory.settings.get('facility'),
      publicNames: [...asked, ...keptNames(present, asked, this.usedNames())],
      nowMs: clock.now(),
    })
    await proposer.propose('ca.replace', callerActor(caller), {
      ...prepared,
      domain,
      fingerprint: fingerprint(prepared.certificate).colons,
      lifeMs: days * dayMs,
    })
    // Who asked shows people the fingerprint next, and fetches the file.
    await this.o.renewed()
    return this.status()
  }

  async end({ days }: { days: number }, caller: Caller): Promise<CaView> {
    await this.o.proposer.propose('ca.end', callerActor(caller), { lifeMs: days * dayMs })
    return this.status()
  }

  check({ sessionId }: Caller): ReturnType<CaApi['check']> {
    const { directory, clock } = this.o
    const { domain, ca, isOverlap } = knownNames(directory, clock.now())
    const session = directory.sessions.get(sessionId)
    if (ca === null || domain === null || !isOverlap || session === undefined) return null
    if (session.trusts === keyHash(ca.certificate)) return null
    return {
      host: checkHost(domain),
      code: codeOf(session),
      endsAt: ca.endsAt,
      fingerprint: fingerprint(ca.certificate).colons,
    }
  }

  async confirm({ code }: { code: string }): Promise<void> {
    const { directory, proposer } = this.o
    const session = directory.sessions.get(code.split('.')[0] ?? '')
    const ca = directory.settings.get('ca')
    if (session === undefined || ca === null || !isEqual(code, codeOf(session)))
      throw new HoldfastError('wrong-code', 'This check has expired. Start it again from the previous page.')
    const id = keyHash(ca.certificate)
    if (session.trusts !== id)
      await proposer.propose('ca.trusted', systemActor, { session: session.id, ca: id })
  }

  /** Of the other members only the address in the cluster is known here. */
  private usedNames(): string[] {
    const { folder, directory } = this.o
    const members = [...directory.nodes.values(), sharedAddressOf(directory)]
    return [...folder.publicNames(), ...members.flatMap((place) => place?.address ?? [])]
  }

  private laggards(id: string): { laggards: CaLaggard[]; others: number } {
    const { people, sessions, edges } = this.o.directory
    const names = new Map([...people.values()].map((person) => [person.id, person.displayName]))
    // One that is cut off until the end does not know the core afterwards.
    const cutOff = [...edges.values()]
      .filter(({ key, node }) => key !== null && node === null)
      .map(({ id: sessionId, name, metAt, createdAt }) => ({
        sessionId,
        person: name,
        userAgent: 'a disconnected edge node',
        signedInAt: metAt ?? createdAt,
      }))
    const signedIn = [...sessions.values()]
      .filter(({ trusts }) => trusts !== id)
      .map(({ id: sessionId, personId, userAgent, createdAt }) => ({
        sessionId,
        person: names.get(personId) ?? '',
        userAgent,
        signedInAt: createdAt,
      }))
      .toSorted((a, b) => a.person.localeCompare(b.person) || b.signedInAt - a.signedInAt)
    const all = [...cutOff, ...signedIn]
    return { laggards: all.slice(0, maxNamed), others: Math.max(0, all.length - maxNamed) }
  }
}

/** Only who has the session gets it; it opens nothing. */
const codeOf = ({ id, tokenHash }: Pick<SessionRecord, 'id' | 'tokenHash'>): string =>
  `${id}.${createHmac('sha256', tokenHash).update('holdfast trusts ca').digest('base64url')}`

const isEqual = (given: string, wanted: string): boolean => {
  const [a, b] = [Buffer.from(given), Buffer.from(wanted)]
  return a.length === b.length && timingSafeEqual(a, b)
}

export const caPart = (options: CaOptions): Part => ({ name: 'ca', api: { ca: new CaService(options) } })
