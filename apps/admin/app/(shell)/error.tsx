'use client'

// This boundary is inside the shell, so a page that fails keeps the messaging connection and the alarm banners.
export { default } from '../error.tsx'
