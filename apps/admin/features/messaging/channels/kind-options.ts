import { channelCreate } from '@holdfast/api/contract/channels'
import { kindTexts } from '../../../live/channels/channel-looks.tsx'

export const kindOptions = channelCreate.shape.kind.options.map((kind) => ({
  value: kind,
  label: kindTexts[kind].title,
  description: kindTexts[kind].text,
}))
