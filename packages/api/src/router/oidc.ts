import { router } from './trpc.ts'

export const oidc = router({})
