import {
  alertMute,
  alertRuleRemove,
  alertRuleSave,
  defaultDeliverySet,
  mailRelaySet,
} from '../contract/alerts.ts'
import { idInput } from '../contract/calls.ts'
import { procedure, router } from './trpc.ts'

export const alerts = router({
  list: procedure.query(({ ctx }) => ctx.services.alerts.list(ctx.caller)),
  resolved: procedure.query(({ ctx }) => ctx.services.alerts.resolved(ctx.caller)),
  mute: procedure.input(alertMute).mutation(({ ctx, input }) => ctx.services.alerts.mute(input, ctx.caller)),
  config: procedure.query(({ ctx }) => ctx.services.alerts.config(ctx.caller)),
  saveRule: procedure
    .input(alertRuleSave)
    .mutation(({ ctx, input }) => ctx.services.alerts.saveRule(input, ctx.caller)),
  removeRule: procedure
    .input(alertRuleRemove)
    .mutation(({ ctx, input }) => ctx.services.alerts.removeRule(input, ctx.caller)),
  setRelay: procedure
    .input(mailRelaySet)
    .mutation(({ ctx, input }) => ctx.services.alerts.setRelay(input, ctx.caller)),
  setDefault: procedure
    .input(defaultDeliverySet)
    .mutation(({ ctx, input }) => ctx.services.alerts.setDefault(input, ctx.caller)),
  test: procedure.input(idInput).mutation(({ ctx, input }) => ctx.services.alerts.test(input, ctx.caller)),
})
