import { idInput } from '../contract/calls.ts'
import { pagerAdd } from '../contract/pagers.ts'
import { procedure, router } from './trpc.ts'

export const pagers = router({
  add: procedure
    .input(pagerAdd)
    .mutation(({ ctx, input }) => ctx.services.pagers.add(input, ctx.caller, ctx.origin)),
  mine: procedure.query(({ ctx }) => ctx.services.pagers.mine(ctx.caller, ctx.origin)),
  test: procedure.input(idInput).mutation(({ ctx, input }) => ctx.services.pagers.test(input, ctx.caller)),
  enableOfflineAlert: procedure
    .input(idInput)
    .mutation(({ ctx, input }) => ctx.services.pagers.enableOfflineAlert(input, ctx.caller)),
  remove: procedure
    .input(idInput)
    .mutation(({ ctx, input }) => ctx.services.pagers.remove(input, ctx.caller)),
})
