'use client'
import { lazy } from 'react'

/** `ConfirmDialog` outside the chat's first load; for `showDialog`. */
export const Confirm = lazy(async () => ({
  default: (await import('../dialogs/confirm-dialog.tsx')).ConfirmDialog,
}))
