import {
  previewChange,
  reviewQuery,
  sourceChange,
  sourceQuery,
  wordingChange,
} from '../contract/equipment.ts'
import { procedure, router } from './trpc.ts'

export const equipment = router({
  rules: procedure
    .input(sourceQuery)
    .query(({ ctx, input }) => ctx.services.equipment.rules(input, ctx.caller)),
  setRules: procedure
    .input(sourceChange)
    .mutation(({ ctx, input }) => ctx.services.equipment.setRules(input, ctx.caller)),
  presets: procedure.query(({ ctx }) => ctx.services.equipment.presets()),
  inputs: procedure
    .input(sourceQuery)
    .query(({ ctx, input }) => ctx.services.equipment.inputs(input, ctx.caller)),
  // A mutation, because the rules do not fit a URL.
  preview: procedure
    .input(previewChange)
    .mutation(({ ctx, input }) => ctx.services.equipment.preview(input, ctx.caller)),
  wordings: procedure
    .input(sourceQuery)
    .query(({ ctx, input }) => ctx.services.equipment.wordings(input, ctx.caller)),
  setWordings: procedure
    .input(wordingChange)
    .mutation(({ ctx, input }) => ctx.services.equipment.setWordings(input, ctx.caller)),
  review: procedure
    .input(reviewQuery)
    .query(({ ctx, input }) => ctx.services.equipment.review(input, ctx.caller)),
})
