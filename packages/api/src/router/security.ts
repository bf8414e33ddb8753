import { diskKeysInput, diskKeysSaved } from '../contract/security.ts'
import { procedure, router } from './trpc.ts'

export const security = router({
  report: procedure.query(({ ctx }) => ctx.services.securityReport.report()),
  diskKeys: procedure
    .input(diskKeysInput)
    .mutation(({ ctx, input }) => ctx.services.securityReport.diskKeys(input, ctx.caller)),
  markDiskKeysSaved: procedure
    .input(diskKeysSaved)
    .mutation(({ ctx, input }) => ctx.services.securityReport.markDiskKeysSaved(input, ctx.caller)),
})
