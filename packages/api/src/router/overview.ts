import { procedure, router } from './trpc.ts'

export const overview = router({
  status: procedure.query(({ ctx }) => ctx.services.overview.status(ctx.caller)),
  current: procedure.query(({ ctx }) => ctx.services.overview.current(ctx.caller)),
})
