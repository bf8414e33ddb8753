import { alarmPolicyGet, alarmPolicySet } from '../contract/alarm-policy.ts'
import { procedure, router } from './trpc.ts'

export const alarmPolicy = router({
  get: procedure
    .input(alarmPolicyGet)
    .query(({ ctx, input }) => ctx.services.alarmPolicy.get(input, ctx.caller)),
  set: procedure
    .input(alarmPolicySet)
    .mutation(({ ctx, input }) => ctx.services.alarmPolicy.set(input, ctx.caller)),
  templates: procedure.query(({ ctx }) => ctx.services.alarmPolicy.templates(ctx.caller)),
})
