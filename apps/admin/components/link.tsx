'use client'
import NextLink from 'next/link'
import type { ComponentProps } from 'react'

/** Next's link without prefetching, which would load and run the code of every page that a visible link names. */
export function Link(props: Omit<ComponentProps<typeof NextLink>, 'prefetch'>) {
  return <NextLink {...props} prefetch={false} />
}
