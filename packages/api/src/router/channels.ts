import { idInput, listQuery } from '../contract/calls.ts'
import {
  type ChannelMembership,
  channelArchived,
  channelCreate,
  channelCreateOwn,
  channelDefault,
  channelGet,
  channelMemberRole,
  channelMembers,
  channelMembersQuery,
  channelsQuery,
  channelTopic,
  channelUpdate,
  directGroupInput,
  directInput,
} from '../contract/channels.ts'
import { procedure, router } from './trpc.ts'

export const channels = router({
  list: procedure.input(listQuery).query(({ ctx, input }) => ctx.services.channels.list(input, ctx.caller)),
  listAll: procedure
    .input(channelsQuery)
    .query(({ ctx, input }) => ctx.services.channels.listAll(input, ctx.caller)),
  get: procedure.input(channelGet).query(({ ctx, input }) => ctx.services.channels.get(input, ctx.caller)),
  /** As `get`, without the newest entry and the receipts, so that the result rarely changes. */
  membership: procedure.input(channelGet).query(async ({ ctx, input }): Promise<ChannelMembership> => {
    const { head, floor, lastAt, members, ...channel } = await ctx.services.channels.get(input, ctx.caller)
    return { ...channel, members: members.map(({ delivered, read, ...member }) => member) }
  }),
  /** A page of the members, ordered by display name. */
  members: procedure
    .input(channelMembersQuery)
    .query(({ ctx, input }) => ctx.services.channels.members(input, ctx.caller)),
  create: procedure
    .input(channelCreate)
    .mutation(({ ctx, input }) => ctx.services.channels.create(input, ctx.caller)),
  /** Whether the caller's role or the setting `memberChannels` allows `createOwn`. */
  mayCreate: procedure.query(({ ctx }) => ctx.services.channels.mayCreate(ctx.caller)),
  createOwn: procedure
    .input(channelCreateOwn)
    .mutation(({ ctx, input }) => ctx.services.channels.createOwn(input, ctx.caller)),
  setTopic: procedure
    .input(channelTopic)
    .mutation(({ ctx, input }) => ctx.services.channels.setTopic(input, ctx.caller)),
  setArchived: procedure
    .input(channelArchived)
    .mutation(({ ctx, input }) => ctx.services.channels.setArchived(input, ctx.caller)),
  /** The direct channel with a person, made when there is none yet. */
  direct: procedure
    .input(directInput)
    .mutation(({ ctx, input }) => ctx.services.channels.direct(input, ctx.caller)),
  /** The direct channel with up to 7 other people, created if there is none. */
  directGroup: procedure
    .input(directGroupInput)
    .mutation(({ ctx, input }) => ctx.services.channels.directGroup(input, ctx.caller)),
  setDefault: procedure
    .input(channelDefault)
    .mutation(({ ctx, input }) => ctx.services.channels.setDefault(input, ctx.caller)),
  update: procedure
    .input(channelUpdate)
    .mutation(({ ctx, input }) => ctx.services.channels.update(input, ctx.caller)),
  archive: procedure
    .input(idInput)
    .mutation(({ ctx, input }) => ctx.services.channels.archive(input, ctx.caller)),
  unarchive: procedure
    .input(idInput)
    .mutation(({ ctx, input }) => ctx.services.channels.unarchive(input, ctx.caller)),
  addMembers: procedure
    .input(channelMembers)
    .mutation(({ ctx, input }) => ctx.services.channels.addMembers(input, ctx.caller)),
  removeMembers: procedure
    .input(channelMembers)
    .mutation(({ ctx, input }) => ctx.services.channels.removeMembers(input, ctx.caller)),
  setMemberRole: procedure
    .input(channelMemberRole)
    .mutation(({ ctx, input }) => ctx.services.channels.setMemberRole(input, ctx.caller)),
  join: procedure.input(idInput).mutation(({ ctx, input }) => ctx.services.channels.join(input, ctx.caller)),
  leave: procedure
    .input(idInput)
    .mutation(({ ctx, input }) => ctx.services.channels.leave(input, ctx.caller)),
})
