import {
  channelReceiptsQuery,
  messagePin,
  messagePost,
  messageSent,
  messageSettle,
  messagesExport,
  messagesMentions,
  messagesPage,
  messagesSearch,
  messagesThread,
  programFilter,
  programSettle,
  quietHoursInput,
  receiptCountsQuery,
  receiptsQuery,
} from '../contract/messages.ts'
import { procedure, router } from './trpc.ts'

export const messages = router({
  page: procedure
    .input(messagesPage)
    .query(({ ctx, input }) => ctx.services.messages.page(input, ctx.caller)),
  thread: procedure
    .input(messagesThread)
    .query(({ ctx, input }) => ctx.services.messages.thread(input, ctx.caller)),
  search: procedure
    .input(messagesSearch)
    .query(({ ctx, input }) => ctx.services.messages.search(input, ctx.caller)),
  mentions: procedure
    .input(messagesMentions)
    .query(({ ctx, input }) => ctx.services.messages.mentions(input, ctx.caller)),
  marks: procedure
    .input(channelReceiptsQuery)
    .query(({ ctx, input }) => ctx.services.messages.marks(input, ctx.caller)),
  /** A page of the members' delivery and read receipts, ordered by display name. */
  receipts: procedure
    .input(receiptsQuery)
    .query(({ ctx, input }) => ctx.services.messages.receipts(input, ctx.caller)),
  /** The number of recipients in each state, for those of the messages that the caller can read. */
  receiptCounts: procedure
    .input(receiptCountsQuery)
    .query(({ ctx, input }) => ctx.services.messages.receiptCounts(input, ctx.caller)),
  sent: procedure.input(messageSent).query(({ ctx, input }) => ctx.services.messages.sent(input, ctx.caller)),
  post: procedure
    .input(messagePost)
    .mutation(({ ctx, input }) => ctx.services.messages.post(input, ctx.caller)),
  export: procedure
    .input(messagesExport)
    .mutation(({ ctx, input }) => ctx.services.messages.export(input, ctx.caller)),
  pin: procedure.input(messagePin).mutation(({ ctx, input }) => ctx.services.messages.pin(input, ctx.caller)),
  setQuietHours: procedure
    .input(quietHoursInput)
    .mutation(({ ctx, input }) => ctx.services.messages.setQuietHours(input, ctx.caller)),
  setAside: procedure.query(({ ctx }) => ctx.services.messages.setAside(ctx.caller)),
  settle: procedure
    .input(messageSettle)
    .mutation(({ ctx, input }) => ctx.services.messages.settle(input, ctx.caller)),
  undeliveredOfPrograms: procedure
    .input(programFilter)
    .query(({ ctx, input }) => ctx.services.messages.undeliveredOfPrograms(input, ctx.caller)),
  settleForProgram: procedure
    .input(programSettle)
    .mutation(({ ctx, input }) => ctx.services.messages.settleForProgram(input, ctx.caller)),
})
