import { router } from './trpc.ts'

export const ldapSync = router({})
