import type { Services } from '@holdfast/api/contract/services'
import type { Authority } from '../../../data/authority.ts'
import type { Part } from '../../../data/part.ts'
import type { RemoteCore } from '../../../data/standing.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'
import { beganAt } from '../../../state/timelines.ts'
import { DpopVerifier } from '../../../trust/dpop.ts'
import { keptAuthorities } from '../../../trust/files.ts'
import { SecurityEvents } from '../../audit/security-events.ts'
import { FactorsService } from '../factors/factors.ts'
import { passkeyNames, terminalSiteName } from '../factors/passkey-names.ts'
import { Passkeys } from '../factors/passkeys.ts'
import { Terminals } from '../factors/terminals.ts'
import { ldapSource } from '../ldap/ldap-source.ts'
import { Attempts } from './attempts.ts'
import { AuthService } from './auth.ts'
import { BrowserFailover } from './failover/browser-failover.ts'
import { ProofsHere } from './proofs-here.ts'
import { SessionGuard } from './session-guard.ts'
import { SessionUse } from './session-use.ts'

interface SignInOptions {
  remoteCore: RemoteCore | null
  /** Ids of the sessions that have connections now. */
  openSessions: () => Iterable<string>
  /** Only on a cluster member: whether it receives another member's heartbeats. */
  isAlive?: ((nodeId: string) => boolean) | undefined
}

/** Builds what finds out who somebody is: passwords, second factors, sessions and the proofs of devices. */
export function signInServices(core: Authority, { remoteCore, openSessions, isAlive }: SignInOptions) {
  const { folder, log, directory, clock, machineClock, logger, proposer, db, passwords } = core
  const dpop = new DpopVerifier(
    machineClock,
    (thumbprint) => directory.devicesByThumbprint.get(thumbprint)?.id ?? null,
  )
  const security = new SecurityEvents({ proposer, logger, clock })
  const use = new SessionUse({
    directory,
    proposer,
    clock,
    logger,
    open: openSessions,
  })
  const proofs = new ProofsHere(clock)
  const failover =
    isAlive === undefined
      ? null
      : new BrowserFailover({
          directory,
          clock,
          isAlive,
          nodeId: folder.identity.nodeId,
          caKey: () => folder.trust.authority.key,
          certificateOf: (id) =>
            String(db.prepare('SELECT certificate FROM node WHERE id = ?').pluck().get(id)),
        })
  const sessions = new SessionGuard({
    failover,
    use,
    proofs,
    directory,
    dpop,
    security,
    clock,
    catchUp: () => log.readIndex(),
    remoteCore,
    restoredAt: () => Math.max(0, ...[...directory.nodes.keys()].map((id) => beganAt(db, id) ?? 0)) || null,
  })
  const newest = () => sessions.newest()
  const requireNewest = () => sessions.requireNewest()
  const passkeys = new Passkeys({
    clock,
    names: (remote) => passkeyNames(core, remote),
    facility: () => directory.settings.get('facility'),
  })
  const factors = new FactorsService({
    directory,
    db,
    proposer,
    clock,
    authorities: () => keptAuthorities(folder.path),
    passkeys,
    newest,
  })
  const attempts = new Attempts(
    clock,
    () => facilitySettings(directory).lockoutAttempts,
    (typed) => directory.personNamed(typed)?.name,
  )
  const auth = new AuthService({
    directory,
    db,
    proposer,
    attempts,
    ldap: ldapSource(core),
    passwords,
    dpop,
    clock,
    logger,
    factors,
    proofs,
    requireNewest,
    remoteCore,
  })
  const terminals = new Terminals({
    clock,
    factors,
    host: (remote, header) => terminalSiteName(core, header) ?? passkeys.host(remote),
  })
  return {
    dpop,
    security,
    use,
    sessions,
    newest,
    requireNewest,
    factors,
    attempts,
    auth,
    terminals,
    failover,
  }
}

export const signInPart = ({
  auth,
  factors,
  terminals,
}: Pick<Services, 'auth' | 'factors' | 'terminals'>): Part => ({
  name: 'sign-in',
  service: 'auth',
  api: { auth, factors, terminals },
})
