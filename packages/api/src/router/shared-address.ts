import { HoldfastError } from '../contract/errors.ts'
import type { Services } from '../contract/services.ts'
import { type SharedAddressApi, sharedAddressInput } from '../contract/shared-address.ts'
import { procedure, router } from './trpc.ts'

function inCluster({ sharedAddress }: Services): SharedAddressApi {
  if (sharedAddress !== undefined) return sharedAddress
  throw new HoldfastError('conflict', 'A shared address needs a cluster. Create one first.')
}

export const sharedAddress = router({
  get: procedure.query(({ ctx }) => inCluster(ctx.services).get()),
  set: procedure
    .input(sharedAddressInput)
    .mutation(({ ctx, input }) => inCluster(ctx.services).set(input, ctx.caller)),
  clear: procedure.mutation(({ ctx }) => inCluster(ctx.services).clear(ctx.caller)),
  test: procedure.mutation(({ ctx }) => inCluster(ctx.services).test(ctx.caller)),
})
