import { silencesQuery } from '../contract/silences.ts'
import { procedure, router } from './trpc.ts'

export const silences = router({
  list: procedure
    .input(silencesQuery)
    .query(({ ctx, input }) => ctx.services.silences.list(input, ctx.caller)),
})
