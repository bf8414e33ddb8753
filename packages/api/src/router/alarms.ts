import * as z from 'zod'
import { alarmsQuery, alarmTarget } from '../contract/alarms.ts'
import { reference } from '../contract/calls.ts'
import { procedure, router } from './trpc.ts'

export const alarms = router({
  list: procedure.input(alarmsQuery).query(({ ctx, input }) => ctx.services.alarms.list(input, ctx.caller)),
  recipients: procedure
    .input(alarmTarget)
    .query(({ ctx, input }) => ctx.services.alarms.recipients(input, ctx.caller)),
  unreachable: procedure
    .input(z.object({ channel: reference }))
    .query(({ ctx, input }) => ctx.services.alarms.unreachable(input, ctx.caller)),
})
