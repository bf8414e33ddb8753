import { nodeSettingsSchema, retentionPreviewQuery, settingsUpdate } from '../contract/settings.ts'
import { procedure, router } from './trpc.ts'

export const settings = router({
  get: procedure.query(({ ctx }) => ctx.services.settings.get()),
  update: procedure
    .input(settingsUpdate)
    .mutation(({ ctx, input }) => ctx.services.settings.update(input, ctx.caller)),
  previewDirectRetention: procedure
    .input(retentionPreviewQuery)
    .query(({ ctx, input }) => ctx.services.settings.previewDirectRetention(input)),
  node: procedure.query(({ ctx }) => ctx.services.settings.node()),
  updateNode: procedure
    .input(nodeSettingsSchema)
    .mutation(({ ctx, input }) => ctx.services.settings.updateNode(input, ctx.caller)),
})
