import {
  auditCheckpoint,
  auditEventExport,
  auditExport,
  auditQuery,
  auditVerifyAgainst,
  seqInput,
} from '../contract/audit.ts'
import { procedure, router } from './trpc.ts'

export const audit = router({
  search: procedure.input(auditQuery).query(({ ctx, input }) => ctx.services.audit.search(input, ctx.caller)),
  get: procedure.input(seqInput).query(({ ctx, input }) => ctx.services.audit.get(input, ctx.caller)),
  verify: procedure.mutation(({ ctx }) => ctx.services.audit.verify(ctx.caller)),
  verifyAgainst: procedure
    .input(auditVerifyAgainst)
    .mutation(({ ctx, input }) => ctx.services.audit.verify(ctx.caller, input.checkpoint)),
  checkpoint: procedure
    .input(auditCheckpoint)
    .query(({ ctx, input }) => ctx.services.audit.checkpoint(input, ctx.caller)),
  takeCheckpoint: procedure.mutation(({ ctx }) => ctx.services.audit.takeCheckpoint(ctx.caller)),
  prove: procedure.input(seqInput).query(({ ctx, input }) => ctx.services.audit.prove(input, ctx.caller)),
  export: procedure
    .input(auditExport)
    .query(({ ctx, input }) => ctx.services.audit.export(input, ctx.caller)),
  exportEvents: procedure
    .input(auditEventExport)
    .query(({ ctx, input }) => ctx.services.audit.exportEvents(input, ctx.caller)),
})
