import { idInput } from '../contract/calls.ts'
import { HoldfastError } from '../contract/errors.ts'
import { grantCreate, grantUse } from '../contract/grants.ts'
import { open, procedure, router } from './trpc.ts'

export const grants = router({
  list: procedure.query(({ ctx }) => ctx.services.grants.list()),
  create: procedure
    .input(grantCreate)
    .mutation(({ ctx, input }) => ctx.services.grants.create(input, ctx.caller)),
  revoke: procedure
    .input(idInput)
    .mutation(({ ctx, input }) => ctx.services.grants.revoke(input, ctx.caller)),
  /** Answers what the granted call answers. */
  use: open.input(grantUse).mutation(async ({ ctx, input }): Promise<unknown> => {
    const { caller, call } = await ctx.services.grants.use(input, ctx.origin)
    try {
      return await ctx.callAs(caller, call)
    } catch (error) {
      // A request outside the grant's scope may mean that its code was stolen.
      const { cause } = error as Error
      if (cause instanceof HoldfastError && cause.code === 'forbidden')
        ctx.services.security.refused(caller, call.action)
      throw error
    }
  }),
})
