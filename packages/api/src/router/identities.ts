import { router } from './trpc.ts'

export const identities = router({})
