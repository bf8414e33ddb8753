import type { TopologyPicture } from '@holdfast/api/contract/topology'

/** How the files of each type begin, in hex; WebP has its length in between. */
const beginnings: Record<TopologyPicture['type'], RegExp> = {
  'image/png': /^89504e470d0a1a0a/,
  'image/jpeg': /^ffd8ff/,
  'image/webp': /^52494646.{8}57454250/,
}

/** Whether a picture is of the type that it is said to be: browsers show it as that, whatever it holds. */
export const isPicture = ({ type, data }: Pick<TopologyPicture, 'type' | 'data'>): boolean =>
  beginnings[type].test(Buffer.from(data.slice(0, 24), 'base64').toString('hex'))
