import type { Caller } from '@holdfast/api/contract/calls'
import type { Host } from '../data/host.ts'
import type { Part } from '../data/part.ts'
import type { SecurityEvents } from '../services/audit/security-events.ts'
import type { Attempts } from '../services/identity/auth/attempts.ts'
import type { AuthService } from '../services/identity/auth/auth.ts'
import type { SetupService } from '../services/identity/auth/setup.ts'
import type { ChannelViews } from '../services/messaging/channels/channel-views.ts'
import { callerActor } from '../state/commands.ts'
import { tellPreference } from './preference-frames.ts'
import { SessionFrames, type SessionFramesOptions } from './session-frames.ts'

export interface AccessOptions
  extends Omit<SessionFramesOptions, 'channelViews' | 'clock'>,
    Pick<Host, 'folder' | 'logger' | 'machineClock'> {
  views: ChannelViews
  attempts: Attempts
  security: SecurityEvents
  setup: SetupService
  auth: AuthService
}

/** What every process has that somebody comes to: who they are, and the set-up. */
export const accessPart = (o: AccessOptions): Part => ({
  name: 'auth',
  committed: {
    ...o.attempts.committed,
    preference: (ids) => {
      for (const id of ids) tellPreference(o, id)
    },
  },
  hears: {
    setUp: () =>
      o.logger.info(`the facility is set up; its CA has the fingerprint ${o.folder.caFingerprint.colons}`),
  },
  frames: new SessionFrames({ ...o, channelViews: o.views, clock: o.machineClock }).frames,
  api: {
    setup: {
      state: (origin) => o.setup.state(origin),
      checkCode: (value, origin) => o.setup.checkCode(value, origin),
      complete: (value, origin) => o.setup.complete(value, origin, o.auth),
    },
    security: {
      refused: (caller, action) => o.security.refused(callerActor(caller), action, whyRefused(caller)),
    },
  },
})

function whyRefused({ can, grant, role }: Caller): string {
  if (grant !== undefined) return 'scope of the grant'
  return can ? 'token' : `role ${role}`
}
