import { restoreBegin, restoreCodeInput, restoreTake } from '../contract/restore.ts'
import { open, router } from './trpc.ts'

/** All are mutations, because a query would put the set-up code into an address. */
export const restore = router({
  sticks: open
    .input(restoreCodeInput)
    .mutation(({ ctx, input }) => ctx.services.restore.sticks(input, ctx.origin)),
  take: open.input(restoreTake).mutation(({ ctx, input }) => ctx.services.restore.take(input, ctx.origin)),
  look: open
    .input(restoreCodeInput)
    .mutation(({ ctx, input }) => ctx.services.restore.look(input, ctx.origin)),
  begin: open.input(restoreBegin).mutation(({ ctx, input }) => ctx.services.restore.begin(input, ctx.origin)),
  progress: open
    .input(restoreCodeInput)
    .mutation(({ ctx, input }) => ctx.services.restore.progress(input, ctx.origin)),
})
