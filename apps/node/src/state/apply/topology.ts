/** How the drawing of the nodes looks: where each stands, what their networks are called, and the picture behind them. */
import { createHash } from 'node:crypto'
import {
  type Drawing,
  maxPositions,
  pictureBytes,
  type TopologyPicture,
} from '@holdfast/api/contract/topology'
import { type Handler, type Handlers, refuse } from '../applying.ts'
import { storeSetting } from '../store-setting.ts'

const isShare = (value: unknown): boolean => typeof value === 'number' && value >= 0 && value <= 1
const action = 'settings.topology-changed'

const arrange: Handler<Drawing & { version: number }> = (applying, p, actor) => {
  if (applying.directory.settings.version('topology') !== p.version)
    refuse('conflict', 'Someone else changed the diagram; reload it and try again.')
  const positions = Object.entries(p.places)
  if (positions.length > maxPositions || Object.keys(p.networks).length > maxPositions)
    refuse('too-many', `A diagram can have at most ${maxPositions} positions and network names.`)
  if (!positions.flatMap(([, place]) => place).every(isShare))
    refuse('bad-request', 'A position must be 2 numbers from 0 to 1.')
  storeSetting(applying, 'topology', { places: p.places, networks: p.networks })
  applying.audit(actor, {
    action,
    target: 'facility',
    detail: { placed: positions.length, networks: p.networks },
  })
}

const setPicture: Handler<{ picture: TopologyPicture | null }> = (applying, { picture }, actor) => {
  const bytes = picture === null ? null : Buffer.from(picture.data, 'base64')
  if (bytes !== null && bytes.length > pictureBytes)
    refuse('too-large', `The image must not exceed ${pictureBytes / 1024} KB.`)
  storeSetting(applying, 'topologyPicture', picture)
  const detail =
    bytes === null
      ? { picture: null }
      : {
          picture: picture?.type,
          bytes: bytes.length,
          sha256: createHash('sha256').update(bytes).digest('hex'),
        }
  applying.audit(actor, { action, target: 'facility', detail })
}

export const topologyHandlers = {
  'topology.arrange': { apply: arrange, by: 'person' },
  'topology.setPicture': { apply: setPicture, by: 'person' },
} satisfies Handlers
