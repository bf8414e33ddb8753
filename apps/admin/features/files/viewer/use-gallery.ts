'use client'
import type { FileView } from '@holdfast/api/contract/files'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { useEffect, useState } from 'react'
import { useSentFiles } from '../attachments/use-sent-files.ts'
import {
  type FileRef,
  galleryOf,
  indexOfFile,
  isPhoto,
  type LoadedMessage,
  type ViewedFile,
} from './gallery.ts'

/** The next page of older files is requested when fewer photos than this precede the current one. */
const photosAhead = 2

export interface GallerySource {
  channel: ChannelState
  opened: FileView & FileRef
  messages: readonly LoadedMessage[]
  /** Whether the viewer stays within `messages`, as in a thread. */
  isLimited?: boolean
}

const keyOf = (files: readonly ViewedFile[]) => files.map(({ seq, id }) => `${seq} ${id}`).join()

/** A photo among the conversation's photos, or any other file alone. When the current photo is deleted, its neighbour takes its place. */
export function useGallery({ channel, opened, messages, isLimited = false }: GallerySource) {
  const isListed = !isLimited && (isPhoto(opened) || messages.length === 0)
  const { query, files: listed } = useSentFiles(channel, isListed)
  const { hasNextPage, isFetching, isError, fetchNextPage } = query
  const all = galleryOf(messages, listed)
  const current = isPhoto(opened)
    ? all.filter(isPhoto)
    : all.filter((_, at) => at === indexOfFile(all, opened))
  // A new array interrupts a swipe, so it is replaced only when its files change.
  const [files, setFiles] = useState(current)
  const [shown, setShown] = useState<FileRef>(opened)
  const index = Math.max(0, indexOfFile(files, shown))
  if (keyOf(current) !== keyOf(files)) {
    const candidates = [...files.slice(index), ...files.slice(0, index).reverse()]
    setShown(candidates.find((file) => indexOfFile(current, file) >= 0) ?? shown)
    setFiles(current)
  }
  const oldestListed = listed.at(-1)?.seq ?? 0
  const needsOlder = (files[index - photosAhead]?.seq ?? 0) < oldestListed
  const fetchesOlder = isPhoto(opened) && needsOlder && hasNextPage && !isFetching && !isError
  // biome-ignore lint/correctness/useExhaustiveDependencies: each page may need another
  useEffect(() => {
    if (fetchesOlder) void fetchNextPage()
  }, [fetchesOlder, oldestListed, fetchNextPage])
  return { files, index, show: (at: number) => setShown(files[at] ?? shown) }
}
