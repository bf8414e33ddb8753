import { updateInstall } from '../contract/updates.ts'
import { procedure, router } from './trpc.ts'

export const updates = router({
  status: procedure.query(({ ctx }) => ctx.services.updates.status()),
  check: procedure.mutation(({ ctx }) => ctx.services.updates.check(ctx.caller)),
  install: procedure
    .input(updateInstall)
    .mutation(({ ctx, input }) => ctx.services.updates.install(input, ctx.caller)),
  stopRollout: procedure.mutation(({ ctx }) => ctx.services.updates.stopRollout(ctx.caller)),
})
