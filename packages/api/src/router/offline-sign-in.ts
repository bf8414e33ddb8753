import { siteQuery } from '../contract/offline-sign-in.ts'
import { procedure, router } from './trpc.ts'

export const offlineSignIn = router({
  sites: procedure.input(siteQuery).query(({ ctx, input }) => ctx.services.offlineSignIn.sites(input)),
})
