'use client'
import { type ComponentProps, useRef } from 'react'

/** A hidden file input to render, and the function that opens it. The input must outlive the menu that opens it. */
export function useFilePicker(
  onFiles: (files: File[]) => void,
  options: Pick<ComponentProps<'input'>, 'accept' | 'capture' | 'multiple' | 'aria-label'>,
) {
  const field = useRef<HTMLInputElement>(null)
  const input = (
    <input
      ref={field}
      type="file"
      hidden
      {...options}
      onChange={(event) => {
        onFiles([...(event.target.files ?? [])])
        // The same file can be chosen again.
        event.target.value = ''
      }}
    />
  )
  return { input, open: () => field.current?.click() }
}
