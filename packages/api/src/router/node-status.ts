import { nodeChartsQuery } from '../contract/node-status.ts'
import { nodeTarget } from '../contract/nodes.ts'
import { procedure, router } from './trpc.ts'

export const nodeStatus = router({
  get: procedure.input(nodeTarget).query(({ ctx, input }) => ctx.services.nodeStatus.get(input, ctx.caller)),
  charts: procedure.input(nodeChartsQuery).query(({ ctx, input }) => ctx.services.nodeStatus.charts(input)),
})

export const nodeJobs = router({
  list: procedure.input(nodeTarget).query(({ ctx, input }) => ctx.services.nodeJobs.list(input)),
})
