'use client'
import { lazy } from 'react'

/** `ConfirmDialog` outside the chat's first load; for `showDialog`. */
export const Confirm = lazy(async () => ({
  default: (await import('../../../components/confirm-dialog.tsx')).ConfirmDialog,
}))
