import { setupCodeInput, setupInput } from '../contract/setup.ts'
import { handOver } from './session-cookie.ts'
import { open, router } from './trpc.ts'

export const setup = router({
  state: open.query(({ ctx }) => ctx.services.setup.state(ctx.origin)),
  // A mutation, because a query would put the code into an address.
  checkCode: open
    .input(setupCodeInput)
    .mutation(({ ctx, input }) => ctx.services.setup.checkCode(input, ctx.origin)),
  complete: open.input(setupInput).mutation(async ({ ctx, input }) => {
    const { login, ...rest } = await ctx.services.setup.complete(input, ctx.origin)
    return { ...rest, login: handOver(ctx, login, true) }
  }),
})
