import { HoldfastError } from '@holdfast/api/contract/errors'
import { channelAliases, channelMention } from '@holdfast/api/contract/mentions'
import { msg } from '@holdfast/api/contract/node-text'
import type { Directory } from '../../../state/directory.ts'
import { storedRoles } from '../../../state/duty/admit.ts'
import { handleOf } from '../../../state/duty/roles.ts'
import { lookAlikesIn, skeletons } from '../../../trust/look-alikes.ts'

const visible = (name: string): string => name.replace(/\p{Default_Ignorable_Code_Point}/gu, '')

/**
 * Refuses a name that people would take for another duty role, or whose mention they would take for a person, a group or the channel.
 * The state machine refuses an equal handle.
 * @param ownId of the role that is renamed
 * @throws HoldfastError `name-taken`
 */
export async function refuseLookAlikeRole(directory: Directory, name: string, ownId?: string): Promise<void> {
  const skeletonOf = await skeletons()
  const looksOf = (text: string) => [visible(text), handleOf(visible(text))].map(skeletonOf)
  const looks = looksOf(name)
  const others = [
    ...storedRoles(directory).filter(({ id }) => id !== ownId),
    ...directory.groups.values(),
    ...(await lookAlikesIn(directory.people, handleOf(visible(name)))),
  ].map((each) => each.name)
  const taken = [...others, channelMention, ...channelAliases].find(
    (other) => handleOf(other) !== handleOf(name) && looksOf(other).some((look) => looks.includes(look)),
  )
  if (taken !== undefined)
    throw new HoldfastError(
      'name-taken',
      msg`The name ${name} looks like ${taken}, which is taken; choose another.`,
    )
}
