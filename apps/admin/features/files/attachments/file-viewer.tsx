'use client'
import { type FileKind, kindOfFile } from '@holdfast/api/contract/file-types'
import type { FileView } from '@holdfast/api/contract/files'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Content, ModalBody, ModalFooter, ModalHeader } from '@patternfly/react-core'
import { AngleLeftIcon } from '@patternfly/react-icons/dist/esm/icons/angle-left-icon'
import { AngleRightIcon } from '@patternfly/react-icons/dist/esm/icons/angle-right-icon'
import { DownloadIcon } from '@patternfly/react-icons/dist/esm/icons/download-icon'
import { SearchMinusIcon } from '@patternfly/react-icons/dist/esm/icons/search-minus-icon'
import { SearchPlusIcon } from '@patternfly/react-icons/dist/esm/icons/search-plus-icon'
import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useLayoutEffect, useRef, useState } from 'react'
import { Dialog } from '../../../components/dialogs/dialog.tsx'
import { fetchAtNode } from '../../../lib/failover/current-node.ts'
import { useNodeUrl } from '../../../lib/failover/use-node-url.ts'
import { formatBytes } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import css from './files.module.css'
import { TextContent } from './text-content.tsx'
import { ZoomedPicture } from './zoomed-picture.tsx'

const scales = [1, 1.5, 2, 3, 5, 8]
const steps: Record<string, number> = { ArrowLeft: -1, ArrowRight: 1 }

interface FileViewerProps {
  file: FileView
  /** What is beside it, in the order of the talk. */
  files: readonly FileView[]
  onOpen: (file: FileView) => void
  onClose: () => void
}

/** A file on the whole page. Arrow keys go to the next one, plus and minus zoom. */
export function FileViewer({ file, files, onOpen, onClose }: FileViewerProps) {
  const at = files.findIndex(({ id }) => id === file.id)
  const position = t`${{ number: at + 1 }} of ${{ total: files.length }}`
  const [zoom, setZoom] = useState(0)
  const isPicture = kindOfFile(file.type) === 'picture'
  const go = (step: number) => {
    const next = at < 0 ? undefined : files[at + step]
    if (next === undefined) return
    setZoom(0)
    onOpen(next)
  }
  const zoomTo = (next: number) => setZoom(Math.min(scales.length - 1, Math.max(0, next)))
  const zooms: Record<string, number> = isPicture ? { '+': zoom + 1, '-': zoom - 1, 0: 0 } : {}
  useViewerKey((key) => {
    const step = steps[key]
    const wanted = zooms[key]
    if (step !== undefined) go(step)
    if (wanted !== undefined) zoomTo(wanted)
    return step !== undefined || wanted !== undefined
  })
  const tool = (label: string, icon: ReactNode, { isOver, run }: { isOver: boolean; run: () => void }) => (
    <Button variant="plain" icon={icon} aria-label={label} isAriaDisabled={isOver} onClick={run} />
  )
  return (
    <Dialog isOpen className={css.viewer} onClose={onClose} aria-labelledby="viewer-title">
      <ModalHeader title={file.name} labelId="viewer-title" />
      <ModalBody className={css.viewerBody}>
        <Shown
          key={file.id}
          file={file}
          scale={scales[zoom] ?? 1}
          onZoom={() => zoomTo(zoom === 0 ? 3 : 0)}
        />
      </ModalBody>
      <ModalFooter className={css.viewerTools}>
        {tool(t`Previous file`, <AngleLeftIcon />, { isOver: at <= 0, run: () => go(-1) })}
        {tool(t`Next file`, <AngleRightIcon />, {
          isOver: at < 0 || at === files.length - 1,
          run: () => go(1),
        })}
        {isPicture && (
          <>
            {tool(t`Zoom out`, <SearchMinusIcon />, { isOver: zoom === 0, run: () => zoomTo(zoom - 1) })}
            {tool(t`Zoom in`, <SearchPlusIcon />, {
              isOver: zoom === scales.length - 1,
              run: () => zoomTo(zoom + 1),
            })}
          </>
        )}
        <span className={css.facts}>
          {at >= 0 && `${position} · `}
          {formatBytes(file.size)}
        </span>
        <Button
          variant="secondary"
          component="a"
          href={paths.file(file.id)}
          download={file.name}
          icon={<DownloadIcon />}
        >
          <Trans>Download</Trans>
        </Button>
      </ModalFooter>
    </Dialog>
  )
}

/** Keys of the whole page, except where a film or a sound has them. @param take says whether it had a use for the key */
function useViewerKey(take: (key: string) => boolean): void {
  const latest = useRef(take)
  latest.current = take
  useLayoutEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      if (event.ctrlKey || event.metaKey || event.altKey || event.target instanceof HTMLMediaElement) return
      if (latest.current(event.key)) event.preventDefault()
    }
    window.addEventListener('keydown', onKey)
    return () => window.removeEventListener('keydown', onKey)
  }, [])
}

/** Says whether the file or the browser is the reason. */
function NotShown({ src }: { src: string }) {
  const file = useQuery({
    queryKey: ['file-is-there', src],
    queryFn: async ({ signal }) => (await fetchAtNode(src, { method: 'HEAD', signal })).status !== 404,
  })
  if (file.isPending) return null
  return (
    <Content component="p">
      {file.data === false
        ? t`This file is unavailable: no reachable node has its content.`
        : t`This browser cannot show the file. Download it to open it.`}
    </Content>
  )
}

function Player({ as: Media, path, onError }: { as: 'video' | 'audio'; path: string; onError: () => void }) {
  return <Media src={useNodeUrl(path)} controls preload="metadata" onError={onError} />
}

function Shown({ file, scale, onZoom }: { file: FileView; scale: number; onZoom: () => void }) {
  const [isRefused, setIsRefused] = useState(false)
  const refuse = () => setIsRefused(true)
  const src = paths.file(file.id)
  if (isRefused) return <NotShown src={src} />
  const views: Record<FileKind, () => ReactNode> = {
    picture: () => (
      <ZoomedPicture src={src} alt={file.name} scale={scale} onZoom={onZoom} onRefused={refuse} />
    ),
    video: () => <Player as="video" path={src} onError={refuse} />,
    audio: () => <Player as="audio" path={src} onError={refuse} />,
    text: () => <TextContent file={file} />,
    pdf: () => null,
    other: () => null,
  }
  return views[kindOfFile(file.type)]()
}
