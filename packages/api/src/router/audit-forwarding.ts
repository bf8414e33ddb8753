import { auditForwardingSet, auditForwardingTest } from '../contract/audit-forwarding.ts'
import { procedure, router } from './trpc.ts'

export const auditForwarding = router({
  status: procedure.query(({ ctx }) => ctx.services.auditForwarding.status()),
  set: procedure
    .input(auditForwardingSet)
    .mutation(({ ctx, input }) => ctx.services.auditForwarding.set(input, ctx.caller)),
  test: procedure
    .input(auditForwardingTest)
    .mutation(({ ctx, input }) => ctx.services.auditForwarding.test(input.server)),
})
