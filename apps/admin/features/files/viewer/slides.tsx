'use client'
import { kindOfFile } from '@holdfast/api/contract/file-types'
import type { FileView } from '@holdfast/api/contract/files'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { type SyntheticEvent, useState } from 'react'
import type { ContainerRect } from 'yet-another-react-lightbox'
import { fetchAtNode } from '../../../lib/failover/current-node.ts'
import { useNodeUrl } from '../../../lib/failover/use-node-url.ts'
import { paths } from '../../../lib/paths.ts'
import { smallPictureBytes } from '../../../lib/pictures/pictures.ts'
import { SentPicture } from '../attachments/sent-picture.tsx'
import { useRefusal } from '../attachments/use-refusal.ts'
import { TextContent } from './text-content.tsx'
import css from './viewer.module.css'

/** Says whether the file or the browser is the reason. */
function NotShown({ path }: { path: string }) {
  const file = useQuery({
    queryKey: ['file-is-there', path],
    queryFn: async ({ signal }) => (await fetchAtNode(path, { method: 'HEAD', signal })).status !== 404,
  })
  if (file.isPending) return null
  return (
    <p className={css.refusal}>
      {file.data
        ? t`This browser cannot show the file. Download it to open it.`
        : t`This file is unavailable: no reachable node has its content.`}
    </p>
  )
}

interface PhotoProps {
  file: FileView
  isCurrent: boolean
  /** The available space. */
  rect: ContainerRect
}

/** The preview stands in until the original has loaded. A neighbour loads only its preview, to spare a slow link. */
export function PhotoSlide({ file, isCurrent, rect }: PhotoProps) {
  const [isRefused, refuse] = useRefusal()
  const [preview, setPreview] = useState<ContainerRect>()
  const [original, setOriginal] = useState<ContainerRect>()
  const path = paths.file(file.id)
  const { width, height } = original ?? preview ?? rect
  const fit = Math.min(rect.width / width, rect.height / height)
  // The lightbox limits panning to the size of this element. A small original is not enlarged.
  const scale = original ? Math.min(1, fit) : fit
  const loadsOriginal =
    isCurrent || original !== undefined || (!file.preview && file.size <= smallPictureBytes)
  return (
    <div className={css.photo} style={isRefused ? rect : { width: width * scale, height: height * scale }}>
      {file.preview !== undefined && original === undefined && !isRefused && (
        <SentPicture src={paths.file(file.preview)} alt="" onShown={setPreview} onRefused={() => {}} />
      )}
      {isRefused && <NotShown path={path} />}
      {!isRefused && loadsOriginal && (
        <SentPicture
          src={path}
          alt={file.name}
          placeholder={<span className="hf-spinner" role="progressbar" aria-label={t`Loading the image`} />}
          onShown={setOriginal}
          onRefused={refuse}
        />
      )}
    </div>
  )
}

function Player({ as: Media, path }: { as: 'video' | 'audio'; path: string }) {
  const [isRefused, refuse] = useRefusal()
  const src = useNodeUrl(path)
  return isRefused ? (
    <NotShown path={path} />
  ) : (
    <Media src={src} controls preload="metadata" onError={refuse} />
  )
}

const keepFromLightbox = (event: SyntheticEvent) => event.stopPropagation()

/** A video, sound or text. A drag seeks or selects here, so it must not close the viewer. */
export function FileSlide({ file }: { file: FileView }) {
  const kind = kindOfFile(file.type)
  return (
    <div className={css.file} onPointerDown={keepFromLightbox} onWheel={keepFromLightbox}>
      {kind === 'video' || kind === 'audio' ? (
        <Player as={kind} path={paths.file(file.id)} />
      ) : (
        <TextContent file={file} />
      )}
    </div>
  )
}
