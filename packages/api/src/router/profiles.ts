import { profileClear, profilesQuery, profileUpdate } from '../contract/profiles.ts'
import { procedure, router } from './trpc.ts'

export const profiles = router({
  list: procedure.input(profilesQuery).query(({ ctx, input }) => ctx.services.profiles.list(input)),
  update: procedure
    .input(profileUpdate)
    .mutation(({ ctx, input }) => ctx.services.profiles.update(input, ctx.caller)),
  clear: procedure
    .input(profileClear)
    .mutation(({ ctx, input }) => ctx.services.profiles.clear(input, ctx.caller)),
})
