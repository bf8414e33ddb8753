import { diskKeysInput, diskKeysSaved } from '../contract/security.ts'
import { procedure, router } from './trpc.ts'

export const security = router({
  report: procedure.query(({ ctx }) => ctx.services.security.report()),
  diskKeys: procedure
    .input(diskKeysInput.prefault({}))
    .mutation(({ ctx, input }) => ctx.services.security.diskKeys(input, ctx.caller)),
  markDiskKeysSaved: procedure
    .input(diskKeysSaved)
    .mutation(({ ctx, input }) => ctx.services.security.markDiskKeysSaved(input, ctx.caller)),
})
