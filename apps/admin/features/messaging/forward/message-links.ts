/** Links to messages. They hold only the channel's ID and the sequence, so they reveal nothing to a non-member. */
import { paths } from '../../../lib/paths.ts'

export const messageLink = (origin: string, channel: string, seq: number): string =>
  origin + paths.message(channel, seq)

/**
 * The message that a link names, or null for any other link.
 * @param isMember recognises a link through another node of the facility, whose channel IDs are random
 */
export function linkedMessage(
  href: string,
  origin: string,
  isMember: (channel: string) => boolean,
): { channel: string; seq: number } | null {
  if (!URL.canParse(href)) return null
  const url = new URL(href)
  const [channel, seq] = [url.searchParams.get('id'), url.searchParams.get('seq') ?? '']
  if (url.pathname !== paths.messages() || channel === null || !/^[1-9]\d{0,9}$/.test(seq)) return null
  return url.origin === origin || isMember(channel) ? { channel, seq: Number(seq) } : null
}
