import type { ComponentProps } from 'react'
import css from './ui.module.css'

/** A labelled button; filled if it is the primary action. */
export function TextButton({ isPrimary, ...button }: ComponentProps<'button'> & { isPrimary?: boolean }) {
  return <button type="button" className={css.textButton} data-primary={isPrimary} {...button} />
}
