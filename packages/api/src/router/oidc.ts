import {
  oidcBegin,
  oidcFinish,
  oidcLogin,
  oidcRemove,
  oidcSet,
  oidcTestInput,
  oidcTicket,
} from '../contract/oidc.ts'
import { handOver } from './session-cookie.ts'
import { open, procedure, router } from './trpc.ts'

export const oidc = router({
  get: procedure.query(({ ctx }) => ctx.services.oidc.get(ctx.origin)),
  set: procedure
    .input(oidcSet)
    .mutation(({ ctx, input }) => ctx.services.oidc.set(input, ctx.caller, ctx.origin)),
  remove: procedure
    .input(oidcRemove)
    .mutation(({ ctx, input }) => ctx.services.oidc.remove(input, ctx.caller, ctx.origin)),
  test: procedure
    .input(oidcTestInput)
    .mutation(({ ctx, input }) => ctx.services.oidc.test(input, ctx.origin)),
  offer: open.query(({ ctx }) => ctx.services.oidc.offer()),
  begin: open
    .input(oidcBegin)
    .mutation(({ ctx, input }) => ctx.services.oidc.begin(input, ctx.origin, ctx.caller)),
  beginLink: procedure.mutation(({ ctx }) => ctx.services.oidc.beginLink(ctx.origin, ctx.caller)),
  finish: open
    .input(oidcFinish)
    .mutation(({ ctx, input }) => ctx.services.oidc.finish(input, ctx.origin, ctx.caller)),
  login: open
    .input(oidcLogin)
    .mutation(async ({ ctx, input }) =>
      handOver(ctx, await ctx.services.oidc.login(input, ctx.origin, ctx.caller), input.cookie),
    ),
  prove: procedure.input(oidcTicket).mutation(({ ctx, input }) => ctx.services.oidc.prove(input, ctx.caller)),
})
