import { importCreate, importRef, importReportQuery, importStart } from '../contract/imports.ts'
import { procedure, router } from './trpc.ts'

export const imports = router({
  create: procedure
    .input(importCreate)
    .mutation(({ ctx, input }) => ctx.services.imports.create(input, ctx.caller)),
  start: procedure
    .input(importStart)
    .mutation(({ ctx, input }) => ctx.services.imports.start(input, ctx.caller)),
  status: procedure.input(importRef).query(({ ctx, input }) => ctx.services.imports.status(input)),
  list: procedure.query(({ ctx }) => ctx.services.imports.list()),
  report: procedure.input(importReportQuery).query(({ ctx, input }) => ctx.services.imports.report(input)),
  cancel: procedure
    .input(importRef)
    .mutation(({ ctx, input }) => ctx.services.imports.cancel(input, ctx.caller)),
})
