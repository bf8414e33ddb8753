import { siteInstall, siteSelection, siteSend } from '../contract/site-updates.ts'
import { procedure, router } from './trpc.ts'

export const siteUpdates = router({
  list: procedure.query(({ ctx }) => ctx.services.siteUpdates.list()),
  check: procedure.mutation(({ ctx }) => ctx.services.siteUpdates.check(ctx.caller)),
  send: procedure
    .input(siteSend)
    .mutation(({ ctx, input }) => ctx.services.siteUpdates.send(input, ctx.caller)),
  install: procedure
    .input(siteInstall)
    .mutation(({ ctx, input }) => ctx.services.siteUpdates.install(input, ctx.caller)),
  cancel: procedure
    .input(siteSelection)
    .mutation(({ ctx, input }) => ctx.services.siteUpdates.cancel(input, ctx.caller)),
})
