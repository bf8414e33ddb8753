import {
  dutyCalendarQuery,
  dutyCreate,
  dutyOverride,
  dutyOverrideRef,
  dutyPreviewQuery,
  dutyRef,
  dutyUpdate,
} from '../contract/duty.ts'
import { ownShiftsQuery } from '../contract/duty-shifts.ts'
import { procedure, router } from './trpc.ts'

export const duty = router({
  list: procedure.query(({ ctx }) => ctx.services.duty.list(ctx.caller)),
  /** The roles that the caller holds now, and the caller's next shift. */
  mine: procedure.query(({ ctx }) => ctx.services.duty.mine(ctx.caller)),
  /** The caller's past and future shifts in all roles. */
  shifts: procedure
    .input(ownShiftsQuery)
    .query(({ ctx, input }) => ctx.services.duty.shifts(input, ctx.caller)),
  calendar: procedure
    .input(dutyCalendarQuery)
    .query(({ ctx, input }) => ctx.services.duty.calendar(input, ctx.caller)),
  plan: procedure.input(dutyRef).query(({ ctx, input }) => ctx.services.duty.plan(input, ctx.caller)),
  /** It stores nothing. It is a mutation because a plan does not fit in a URL. */
  preview: procedure
    .input(dutyPreviewQuery)
    .mutation(({ ctx, input }) => ctx.services.duty.preview(input, ctx.caller)),
  create: procedure
    .input(dutyCreate)
    .mutation(({ ctx, input }) => ctx.services.duty.create(input, ctx.caller)),
  update: procedure
    .input(dutyUpdate)
    .mutation(({ ctx, input }) => ctx.services.duty.update(input, ctx.caller)),
  remove: procedure.input(dutyRef).mutation(({ ctx, input }) => ctx.services.duty.remove(input, ctx.caller)),
  addOverride: procedure
    .input(dutyOverride)
    .mutation(({ ctx, input }) => ctx.services.duty.addOverride(input, ctx.caller)),
  removeOverride: procedure
    .input(dutyOverrideRef)
    .mutation(({ ctx, input }) => ctx.services.duty.removeOverride(input, ctx.caller)),
})
