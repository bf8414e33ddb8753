import type { CourierApi } from '@holdfast/api/contract/local'
import type { Authority } from '../data/authority.ts'
import type { Part } from '../data/part.ts'
import type { SecurityEvents } from '../services/audit/security-events.ts'
import type { Attempts } from '../services/auth/attempts.ts'
import type { AuthService } from '../services/auth/auth.ts'
import { ownerCodes } from '../services/auth/owner-code.ts'
import type { SetupService } from '../services/auth/setup.ts'
import { alertsHere } from '../services/overview/overview.ts'
import { callerActor } from '../state/commands.ts'
import { SessionFrames, type SessionFramesOptions } from './session-frames.ts'

export interface AccessOptions extends SessionFramesOptions {
  core: Authority
  attempts: Attempts
  security: SecurityEvents
  setup: SetupService
  auth: AuthService
  courier: CourierApi
}

/** What every process has that somebody comes to: who they are, and what is proved by this machine itself. */
export const accessPart = (o: AccessOptions) =>
  ({
    name: 'auth',
    committed: o.attempts.committed,
    frames: new SessionFrames(o).frames,
    api: {
      local: { ...alertsHere(o.core), ...ownerCodes(o.core), ...o.courier },
      setup: {
        state: () => o.setup.state(),
        checkCode: (value, origin) => o.setup.checkCode(value, origin),
        complete: (value, origin) => o.setup.complete(value, origin, o.auth),
      },
      security: {
        refused: (caller, action) =>
          o.security.refused(callerActor(caller), action, caller.can ? 'token' : `role ${caller.role}`),
      },
    },
  }) satisfies Part
