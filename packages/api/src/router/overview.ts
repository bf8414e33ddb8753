import { procedure, router } from './trpc.ts'

export const overview = router({
  status: procedure.query(({ ctx }) => ctx.services.overview.status()),
  current: procedure.query(({ ctx }) => ctx.services.overview.current()),
})
