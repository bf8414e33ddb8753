import { procedure, router } from './trpc.ts'

export const alerts = router({
  list: procedure.query(({ ctx }) => ctx.services.alerts.list()),
})
