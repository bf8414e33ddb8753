import { deliveryQuery } from '../contract/alarm-health.ts'
import { alarmReportQuery } from '../contract/alarm-report.ts'
import { alarmsQuery, alarmTarget, faultsQuery, unreachableQuery } from '../contract/alarms.ts'
import { procedure, router } from './trpc.ts'

export const alarms = router({
  list: procedure.input(alarmsQuery).query(({ ctx, input }) => ctx.services.alarms.list(input, ctx.caller)),
  faults: procedure
    .input(faultsQuery)
    .query(({ ctx, input }) => ctx.services.alarms.faults(input, ctx.caller)),
  unstored: procedure.query(({ ctx }) => ctx.services.alarms.unstored(ctx.caller)),
  health: procedure.query(({ ctx }) => ctx.services.alarms.health(ctx.caller)),
  report: procedure
    .input(alarmReportQuery)
    .query(({ ctx, input }) => ctx.services.alarmReport.get(input, ctx.caller)),
  delivery: procedure
    .input(deliveryQuery)
    .query(({ ctx, input }) => ctx.services.alarms.delivery(input, ctx.caller)),
  recipients: procedure
    .input(alarmTarget)
    .query(({ ctx, input }) => ctx.services.alarms.recipients(input, ctx.caller)),
  timeline: procedure
    .input(alarmTarget)
    .query(({ ctx, input }) => ctx.services.alarmTimeline.get(input, ctx.caller)),
  unreachable: procedure
    .input(unreachableQuery)
    .query(({ ctx, input }) => ctx.services.alarms.unreachable(input, ctx.caller)),
})
