import {
  changePasswordInput,
  languageInput,
  loginInput,
  proveInput,
  recoverInput,
  renewRecoveryCodesInput,
} from '../contract/auth.ts'
import { idInput } from '../contract/calls.ts'
import { passkeyLoginInput } from '../contract/factors.ts'
import { failoverInput } from '../contract/failover.ts'
import { handOver } from './session-cookie.ts'
import { open, procedure, router } from './trpc.ts'

export { handOver } from './session-cookie.ts'

export const auth = router({
  login: open
    .input(loginInput)
    .mutation(async ({ ctx, input }) =>
      handOver(ctx, await ctx.services.auth.login(input, ctx.origin, ctx.caller), input.cookie),
    ),
  loginWithPasskey: open
    .input(passkeyLoginInput)
    .mutation(async ({ ctx, input }) =>
      handOver(ctx, await ctx.services.auth.loginWithPasskey(input, ctx.origin), input.cookie),
    ),
  /** Signs in with a recovery code of the kit and sets a new password. */
  recover: open
    .input(recoverInput)
    .mutation(async ({ ctx, input }) =>
      handOver(ctx, await ctx.services.auth.recover(input, ctx.origin), input.cookie),
    ),
  prove: procedure.input(proveInput).mutation(({ ctx, input }) => ctx.services.auth.prove(input, ctx.caller)),
  logout: procedure.mutation(async ({ ctx }) => {
    await ctx.services.auth.logout(ctx.caller)
    ctx.setSessionCookie(null)
  }),
  /** Who is signed in, which other nodes they can use, and until when a browser may store their messages. */
  me: procedure.query(({ ctx }) => ({
    ...ctx.caller,
    others: ctx.services.others?.(ctx.origin.host) ?? [],
    /** The cluster member that answers, which `others` omits. */
    answeredBy: ctx.services.memberName?.() ?? null,
    storeUntil: ctx.services.auth.storeUntil(ctx.caller),
    /** The session's end, from 1 day before it or from half of a shorter limit; otherwise null. */
    endsSoonAt: ctx.services.auth.endsSoonAt(ctx.caller),
    signedInAt: ctx.services.auth.signedInAt(ctx.caller),
    /** The client protocol admits this user only with the proof of an approved device. */
    needsDevice: ctx.services.auth.needsDevice(ctx.caller),
    providers: ctx.services.auth.providers(ctx.caller),
    ...ctx.services.auth.languages(ctx.caller),
  })),
  setLanguage: procedure
    .input(languageInput)
    .mutation(({ ctx, input }) => ctx.services.auth.setLanguage(input, ctx.caller)),
  /** A credential with which this page continues its session at another member. Null without the session cookie or a cluster. */
  failover: procedure
    .input(failoverInput)
    .mutation(({ ctx: { services, cookieOrigin: origin, caller }, input }) =>
      origin === undefined ? null : (services.failover?.issue({ ...input, origin }, caller) ?? null),
    ),
  /** What a password change revokes unless it is told to keep it. */
  credentials: procedure.query(({ ctx }) => ctx.services.auth.credentials(ctx.caller)),
  changePassword: procedure
    .input(changePasswordInput)
    .mutation(({ ctx, input }) => ctx.services.auth.changePassword(input, ctx.caller)),
  renewRecoveryCodes: procedure
    .input(renewRecoveryCodesInput)
    .mutation(({ ctx, input }) => ctx.services.auth.renewRecoveryCodes(input, ctx.caller)),
  sessions: procedure.query(({ ctx }) => ctx.services.auth.sessions(ctx.caller)),
  endSession: procedure
    .input(idInput)
    .mutation(({ ctx, input }) => ctx.services.auth.endSession(input, ctx.caller)),
})
