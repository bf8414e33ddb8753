'use client'
import 'yet-another-react-lightbox/styles.css'
import { t } from '@lingui/core/macro'
import { DownloadIcon } from '@patternfly/react-icons/dist/esm/icons/download-icon'
import { useEffect, useMemo, useState } from 'react'
import Lightbox, { type GenericSlide, type Labels } from 'yet-another-react-lightbox'
import Zoom from 'yet-another-react-lightbox/plugins/zoom'
import { Dialog } from '../../../components/dialogs/dialog.tsx'
import { formatDateTime } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { useAuthorOf } from '../../../live/people/use-authors.tsx'
import { isPhoto, type ViewedFile } from './gallery.ts'
import { FileSlide, PhotoSlide } from './slides.tsx'
import { type GallerySource, useGallery } from './use-gallery.ts'
import css from './viewer.module.css'

declare module 'yet-another-react-lightbox' {
  interface SlideTypes {
    photo: GenericSlide & { type: 'photo'; file: ViewedFile }
    file: GenericSlide & { type: 'file'; file: ViewedFile }
  }
}

const labels: Labels = {
  Previous: t`Previous photo`,
  Next: t`Next photo`,
  Close: t`Close`,
  'Zoom in': t`Zoom in`,
  'Zoom out': t`Zoom out`,
  Carousel: t`File viewer`,
  'Photo gallery': t`Files`,
  Slide: t`File`,
  '{index} of {total}': t`${{ number: '{index}' }} of ${{ total: '{total}' }}`,
}

const zoom = {
  supports: ['photo'],
  maxZoom: 8,
  scrollToZoom: true,
  pinchZoomV4: true,
  wheelZoomDistanceFactor: 300,
} as const
const nothing = () => null

/**
 * A file in the whole window. The lightbox supplies the gestures and keys. It stands in a `Dialog`, which handles Escape, Back and
 * the focus, and leaves room for the alarm banner. By itself, the lightbox would make that banner inert.
 */
export function FileViewer({ onClose, ...source }: GallerySource & { onClose: () => void }) {
  const { files, index, show } = useGallery(source)
  const [root, setRoot] = useState<HTMLElement | null>(null)
  // The focus trap needs a button before the lightbox has rendered its own.
  const [hasToolbar, setHasToolbar] = useState(false)
  const slides = useMemo(
    () =>
      files.map((file) =>
        isPhoto(file) ? { type: 'photo' as const, file } : { type: 'file' as const, file },
      ),
    [files],
  )
  const file = files[index]
  const isGone = file === undefined
  useEffect(() => {
    if (isGone) onClose()
  }, [isGone, onClose])
  if (isGone) return null
  return (
    <Dialog hasCloseButton={!hasToolbar} className={css.viewer} aria-label={file.name} onClose={onClose}>
      <div ref={setRoot} className={css.root} />
      {root && (
        <Lightbox
          open
          {...{ slides, index, labels, zoom }}
          close={onClose}
          on={{ view: (viewed) => show(viewed.index), entered: () => setHasToolbar(true) }}
          plugins={isPhoto(file) ? [Zoom] : []}
          portal={{ root, container: { role: undefined, 'aria-modal': undefined, 'aria-label': undefined } }}
          noScroll={{ disabled: true }}
          animation={{ fade: 0, swipe: 300 }}
          carousel={{ finite: true, preload: 1, padding: 0 }}
          controller={{ closeOnPullDown: true }}
          toolbar={{
            buttons: [
              <Caption key="caption" file={file} />,
              ...(isPhoto(file) ? ['zoom' as const] : []),
              <Download key="download" file={file} />,
              'close',
            ],
          }}
          render={{
            slide: ({ slide, offset, rect }) =>
              slide.type === 'photo' ? (
                <PhotoSlide key={slide.file.id} file={slide.file} isCurrent={offset === 0} rect={rect} />
              ) : (
                slide.type === 'file' && <FileSlide file={slide.file} />
              ),
            ...(files.length === 1 && { buttonPrev: nothing, buttonNext: nothing }),
          }}
        />
      )}
    </Dialog>
  )
}

function Caption({ file: { from, at, name } }: { file: ViewedFile }) {
  const authorOf = useAuthorOf()
  return (
    <p className={css.caption}>
      <strong>
        <bdi>{authorOf(from).displayName}</bdi>
      </strong>
      <span>
        <time dir="auto" dateTime={new Date(at).toISOString()}>
          {formatDateTime(at)}
        </time>{' '}
        · <bdi>{name}</bdi>
      </span>
    </p>
  )
}

function Download({ file: { id, name } }: { file: ViewedFile }) {
  return (
    <a
      className={css.download}
      href={paths.file(id)}
      download={name}
      title={t`Download`}
      aria-label={t`Download`}
    >
      <DownloadIcon />
    </a>
  )
}
