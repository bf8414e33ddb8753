import { ownershipQuery, takeOverInput } from '../contract/ownership.ts'
import { procedure, router } from './trpc.ts'

export const ownership = router({
  list: procedure
    .input(ownershipQuery)
    .query(({ ctx, input }) => ctx.services.ownership.list(input, ctx.caller)),
  takeOver: procedure
    .input(takeOverInput)
    .mutation(({ ctx, input }) => ctx.services.ownership.takeOver(input, ctx.caller)),
})
