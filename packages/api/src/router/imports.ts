import { router } from './trpc.ts'

export const imports = router({})
