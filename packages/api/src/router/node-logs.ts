import { nodeLogQuery } from '../contract/node-logs.ts'
import { nodeTarget } from '../contract/nodes.ts'
import { procedure, router } from './trpc.ts'

export const nodeLogs = router({
  read: procedure.input(nodeLogQuery).query(({ ctx, input }) => ctx.services.nodeLogs.read(input)),
  supportReport: procedure
    .input(nodeTarget)
    .mutation(({ ctx, input }) => ctx.services.nodeLogs.supportReport(input, ctx.caller)),
})
