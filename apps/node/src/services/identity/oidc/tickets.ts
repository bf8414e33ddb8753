/** A ticket records that the provider has authenticated a user, while the second factor or a terminal is still to come. */
import type { SignedIn } from '@holdfast/api/contract/auth'
import type { Caller, Origin } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { OidcLogin } from '@holdfast/api/contract/oidc'
import { callerActor } from '../../../state/commands.ts'
import type { PersonRecord } from '../../../state/directory.ts'
import { identityOf } from '../../../state/identities/identity.ts'
import { oidcSettingOf } from '../../../state/identities/oidc.ts'
import type { DpopVerifier } from '../../../trust/dpop.ts'
import { hashToken } from '../../../trust/tokens.ts'
import type { AuthService } from '../auth/auth.ts'
import { SecondFactorMethod, type SecondFactorOptions } from '../auth/methods/second-factor.ts'
import { ownDevice, shownDevice } from '../auth/shown-device.ts'
import { Throttle, type ThrottleOptions } from '../auth/throttle.ts'
import type { FactorKey } from '../factors/factor-key.ts'
import { SealedState } from './sealed-state.ts'
import { notSetUp } from './settings.ts'

const ticketMs = 5 * 60_000

interface Ticket {
  personId: string
  /** Unlinking the account invalidates the ticket. */
  subjectHash: string
  isFresh: boolean
}

export type TicketOptions = SecondFactorOptions &
  Omit<ThrottleOptions, 'isEdge'> & {
    key: Pick<FactorKey, 'seal' | 'unseal'>
    dpop: DpopVerifier
    auth: Pick<AuthService, 'openSession'>
    /** Waits until this node has applied all committed changes. */
    requireNewest: () => Promise<void>
  }

const subjectHashOf = (person: PersonRecord | undefined): string =>
  hashToken(identityOf(person, 'oidc')?.subject ?? '')

export class OidcTickets {
  readonly #o: TicketOptions
  readonly #tickets: SealedState<Ticket>
  readonly #throttle: Throttle
  readonly #secondFactor: SecondFactorMethod

  constructor(options: TicketOptions) {
    this.#o = options
    this.#tickets = new SealedState(options, 'oidc-ticket', ticketMs)
    this.#throttle = new Throttle({ ...options, isEdge: false })
    this.#secondFactor = new SecondFactorMethod(options)
  }

  issue(person: PersonRecord, isFresh: boolean): Promise<string> {
    return this.#tickets.seal({ personId: person.id, subjectHash: subjectHashOf(person), isFresh })
  }

  /** @throws HoldfastError `wrong-code`, `code-needed`, `passkey-needed`, `wrong-credentials`, `locked-out`, `forbidden` */
  async login(value: OidcLogin, origin: Origin, caller: Caller | null): Promise<SignedIn> {
    this.#o.proposer.admit()
    const { ticket, person } = await this.#open(value.ticket)
    const shown = await shownDevice(this.#o, value.proof, 'oidc.login')
    const known = this.#throttle.knownSource(person.name, { browser: origin.browser, device: shown.device })
    const signIn = () =>
      this.#throttle.guessable({ name: person.name, remote: origin.remote, known }, async () => {
        const device = ownDevice(shown, { person, isBrowser: value.cookie })
        const factor = await this.#secondFactor.verify(person, value.factor, { origin, caller })
        return this.#o.auth.openSession(person, device, {
          ...origin,
          isBrowser: value.cookie,
          sso: { isFresh: ticket.isFresh },
          ...(factor && { factor }),
          ...(factor === 'session' && caller && { after: caller.sessionId }),
        })
      })
    // After enrolling its key, a terminal exchanges its first session for one that is bound to the key.
    const bindsDevice = caller?.personId === person.id && !value.cookie && shown.device !== undefined
    return bindsDevice ? signIn() : this.#tickets.useOnce(ticket, signIn)
  }

  /** @throws HoldfastError `wrong-code`, `forbidden`, `conflict` */
  async prove(value: { ticket: string }, caller: Caller): Promise<void> {
    const { ticket, person } = await this.#open(value.ticket)
    await this.#tickets.useOnce(ticket, () => this.reauthenticate(caller, person, ticket.isFresh))
  }

  /** @param person whom the provider has authenticated */
  async reauthenticate(caller: Caller, person: PersonRecord, isFresh: boolean): Promise<void> {
    if (person.id !== caller.personId) throw otherUser(caller)
    requireReauthenticable(person)
    if (!isFresh)
      throw new HoldfastError(
        'forbidden',
        'The provider did not confirm that you just entered your credentials. Sign out at the provider and try again, or ask an owner to run the connection test: the provider must support prompt=login and may not be sending auth_time.',
      )
    await this.#o.proposer.propose('session.prove', callerActor(caller), { id: caller.sessionId })
  }

  async #open(sealed: string) {
    const { directory, requireNewest } = this.#o
    // Another node may have just created the account.
    await requireNewest()
    if (oidcSettingOf(directory).config === null) throw notSetUp()
    const ticket = this.#tickets.open(sealed)
    const person = directory.people.get(ticket.personId)
    if (person === undefined || subjectHashOf(person) !== ticket.subjectHash)
      throw new HoldfastError('forbidden', 'This account is no longer linked to single sign-on.')
    return { ticket, person }
  }
}

export const otherUser = ({ name }: Caller) =>
  new HoldfastError('forbidden', `You signed in at the provider as a different user. Try again as ${name}.`)

/** As with a password, the provider cannot replace a second factor. */
export function requireReauthenticable(person: PersonRecord | undefined): void {
  if (identityOf(person, 'oidc') === undefined)
    throw new HoldfastError('conflict', 'Your account is not linked to single sign-on.')
  if (person?.factors.length !== 0)
    throw new HoldfastError('conflict', 'Re-authenticate with your second factor.')
}
