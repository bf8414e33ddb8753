import { profileClear, profilesGet, profilesQuery, profileUpdate } from '../contract/profiles.ts'
import { procedure, router } from './trpc.ts'

export const profiles = router({
  list: procedure.input(profilesQuery).query(({ ctx, input }) => ctx.services.profiles.list(input)),
  /** The names, pictures and statuses of some people. */
  get: procedure.input(profilesGet).query(({ ctx, input }) => ctx.services.profiles.get(input, ctx.caller)),
  update: procedure
    .input(profileUpdate)
    .mutation(({ ctx, input }) => ctx.services.profiles.update(input, ctx.caller)),
  clear: procedure
    .input(profileClear)
    .mutation(({ ctx, input }) => ctx.services.profiles.clear(input, ctx.caller)),
})
