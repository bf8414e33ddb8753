import {
  certificateAcceptCa,
  certificateImport,
  certificateRemove,
  certificateRequest,
  certificateSetAcme,
  certificateTarget,
} from '../contract/certificate.ts'
import { procedure, router } from './trpc.ts'

export const certificate = router({
  status: procedure
    .input(certificateTarget.optional())
    .query(({ ctx, input }) => ctx.services.certificate.status(input)),
  request: procedure
    .input(certificateRequest)
    .mutation(({ ctx, input }) => ctx.services.certificate.request(input, ctx.caller)),
  import: procedure
    .input(certificateImport)
    .mutation(({ ctx, input }) => ctx.services.certificate.import(input, ctx.caller)),
  setAcme: procedure
    .input(certificateSetAcme)
    .mutation(({ ctx, input }) => ctx.services.certificate.setAcme(input, ctx.caller)),
  renew: procedure
    .input(certificateTarget)
    .mutation(({ ctx, input }) => ctx.services.certificate.renew(input, ctx.caller)),
  acceptCa: procedure
    .input(certificateAcceptCa)
    .mutation(({ ctx, input }) => ctx.services.certificate.acceptCa(input, ctx.caller)),
  remove: procedure
    .input(certificateRemove)
    .mutation(({ ctx, input }) => ctx.services.certificate.remove(input, ctx.caller)),
})
